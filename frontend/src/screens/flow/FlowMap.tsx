import { t } from '../../text'

export default function FlowMap() {
  return <div className="page"><div className="head"><h1>{t('place.flow')}</h1></div></div>
}
