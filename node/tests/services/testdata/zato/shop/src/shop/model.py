from sqlalchemy import Boolean, Column, Integer, String
from sqlalchemy.orm import declarative_base

Base = declarative_base()


class Order(Base):
    __tablename__ = "orders"
    id = Column(Integer, primary_key=True)
    customer = Column(String(50), nullable=False)
    total = Column(String(20))
    note = Column(String(50))
    is_paid = Column(Boolean, default=False)
