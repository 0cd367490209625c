// The files of a package, to be read.
import { useMemo, useState } from 'react'
import { t } from '../../text/index'
import { CodeEditor } from '../code/CodeEditor'
import { Blank } from '../ui/states'
import { Dependencies } from './Dependencies'
import { FileList } from './FileList'
import { dependencyFile, firstFile, isText, languageOf, textOf } from './files'
import type { Files } from './files'

/** Read-only files. The line of `place` is highlighted, with `error` below it. */
export function Viewer({ files, place, error }: { files: Files; place: { file?: string | undefined; line?: string | undefined }; error?: string | undefined }) {
  const [path, setPath] = useState(() => firstFile(files, place.file))
  const [at] = useState(() => (place.line ? { line: Number(place.line) || 1, column: 1 } : undefined))
  const marker = useMemo(() => (place.line ? { line: Number(place.line), error } : undefined), [place.line, error])
  const shown = files[path] ? path : firstFile(files, undefined)
  return (
    <div className="package">
      <FileList files={files} chosen={shown} onChoose={setPath} />
      {shown === dependencyFile ? <Dependencies text={textOf(files[shown])} /> : isText(files[shown])
        ? <CodeEditor fill label={t('source.of', { path: shown })} value={textOf(files[shown])} language={languageOf(shown)} document={shown} {...(shown === place.file && { at, marker })} />
        : <Blank title={t('source.binary')} />}
    </div>
  )
}
