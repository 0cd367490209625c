openapi: 3.0.3
info: {title: Shop, version: 1.0}
servers:
  - url: /relative
  - url: "http://127.0.0.1:{port}/v1"
    variables: {port: {default: 1}}
paths:
  /orders:
    get:
      operationId: list-orders
      summary: "Lists orders. */ throw 1; /* @ts-ignore"
      parameters:
        - {name: tag, in: query, schema: &list {type: array, items: {type: string}}}
        - {name: ids, in: query, explode: false, schema: *list}
        - {name: filter, in: query, style: deepObject, schema: {type: object}}
        - {name: near, in: query, content: {application/json: {schema: {type: object}}}}
        - {name: "a\"; throw 1; //", in: query, schema: {type: string}}
        - {name: X-Tenant, in: header, required: true, schema: {type: string}}
      responses:
        200: {description: ok, content: {application/json: {schema: {type: array, items: {$ref: "#/components/schemas/Order"}}}}}
    post:
      operationId: createOrder
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/Order"}}}}
      responses: {201: {$ref: "#/components/responses/Order"}}
  /orders/{order-id}:
    parameters: [{name: order-id, in: path, required: true, schema: {type: string}}]
    get:
      responses: {200: {$ref: "#/components/responses/Order"}}
    delete:
      operationId: delete
      responses: {204: {description: deleted}}
  /login:
    post:
      operationId: login
      requestBody: {content: {application/x-www-form-urlencoded: {schema: {properties: {user: {type: string}, scope: *list}}}}}
      responses: {200: {description: ok, content: {text/plain: {}}}}
  /files:
    post:
      operationId: upload
      requestBody: {content: {multipart/form-data: {schema: {properties: {file: {type: string, format: binary}, meta: {type: object}}}}}}
      responses: {200: {description: ok, content: {application/pdf: {}}}}
components:
  responses:
    Order: {description: ok, content: {application/json: {schema: {$ref: "#/components/schemas/Order"}}}}
  securitySchemes:
    key: {type: apiKey, in: header, name: X-Key}
  schemas:
    Order:
      type: object
      required: [id, buyer]
      properties:
        id: {type: integer, format: int64, readOnly: true}
        buyer: {type: object, required: [name], properties: {name: {type: string}}}
        status: {type: string, enum: [open, "shipped\"`${1}\n"]}
        parent: {$ref: "#/components/schemas/Order"}
