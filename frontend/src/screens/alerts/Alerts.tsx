import { t } from '../../text'

export default function Alerts() {
  return <div className="page"><div className="head"><h1>{t('place.alerts')}</h1></div></div>
}
