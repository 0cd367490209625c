// Lists a package's npm dependencies instead of showing their generated file.
import { useMemo } from 'react'
import { t } from '../../text'
import { bundledOf } from './bundled'

export function Dependencies({ text }: { text: string }) {
  const bundled = useMemo(() => bundledOf(text), [text])
  return (
    <section className="dependencies" tabIndex={0} aria-label={t('npm.title')}>
      <h2>{t('npm.title')}</h2>
      <p className="quiet">{t('npm.help')}</p>
      {!bundled ? <div className="box bad">{t('npm.damaged')}</div> : (
        <>
          <p>{t('npm.imports')}: <code>{Object.keys(bundled.imports).join(', ')}</code></p>
          <table className="plain">
            <thead><tr><th>{t('npm.package')}</th><th>{t('npm.version')}</th><th>{t('npm.license')}</th></tr></thead>
            <tbody>
              {bundled.packages.map((one) => <tr key={`${one.name}@${one.version}`}><td>{one.name}</td><td>{one.version}</td><td>{one.license ?? '–'}</td></tr>)}
            </tbody>
          </table>
        </>
      )}
    </section>
  )
}
