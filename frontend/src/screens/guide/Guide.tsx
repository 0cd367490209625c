import { t } from '../../text'

export default function Guide() {
  return <div className="page"><div className="head"><h1>{t('place.guide')}</h1></div></div>
}
