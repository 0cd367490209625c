// The question before something is destroyed. A protected cluster wants its name typed.
import { Button } from '@mantine/core'
import type { ReactNode } from 'react'
import type { Cluster } from '../../api/types'
import { t } from '../../text'
import { Dialog } from './Dialog'
import { TypedName, useTypedName } from './TypedName'

interface Props {
  cluster?: Cluster
  title: string
  action: string
  /** Replaces "Cancel" where that could be mistaken for the action. */
  dismiss?: string
  busy?: boolean
  /** False while something is missing that the act needs. */
  ready?: boolean
  /** Nothing is destroyed: the button is not red. */
  calm?: boolean
  /** Stands at the left of the buttons, such as the command of the act. */
  aside?: ReactNode
  size?: 'lg' | 'xl'
  /** Replaces both buttons once the action has run. The form then cannot be submitted. */
  buttons?: ReactNode
  children: ReactNode
  onConfirm: () => void
  onClose: () => void
}

export function Confirm({ cluster, title, action, dismiss = t('action.cancel'), busy = false, ready: able = true, calm = false, size = 'lg', aside, buttons, children, onConfirm, onClose }: Props) {
  const name = useTypedName(cluster)
  const ready = able && !busy && name.right && !buttons
  return (
    <Dialog onClose={onClose} title={title} size={size}>
      <form
        onSubmit={(event) => {
          event.preventDefault()
          if (ready) onConfirm()
        }}
      >
        {children}
        {!buttons && <TypedName of={name} mt="md" data-autofocus />}
        <div className="row end dialog-buttons">
          <span className="grow">{aside}</span>
          {buttons ?? (
            <>
              <Button variant="default" onClick={onClose}>{dismiss}</Button>
              <Button {...(!calm && { color: 'red' })} type="submit" disabled={!ready} loading={busy}>{action}</Button>
            </>
          )}
        </div>
      </form>
    </Dialog>
  )
}
