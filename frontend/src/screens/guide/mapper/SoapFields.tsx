// Chooses the operation of a SOAP target from the WSDL of its connection.
import { Select } from '@mantine/core'
import { type ReactNode, useState } from 'react'
import { Shown } from '../../../shared/ui/states'
import { t } from '../../../text'
import type { Target } from './model'
import type { MapperForm } from './useMapper'

/** The children edit the example. */
export function SoapFields({ mapper: { soap, update }, target, children }: { mapper: MapperForm; target: Extract<Target, { kind: 'soap' }>; children: ReactNode }) {
  const [hadExample] = useState(target.example !== '')
  if (!soap) return null
  return (
    <>
      <Shown of={soap.wsdl} isNew>
        {({ operations }) => (
          <Select
            label={t('mapper.operation')} searchable limit={100} allowDeselect={false} value={target.operation || null}
            data={(operations ?? []).map(({ name, unsupported }) => ({ value: name, label: name, disabled: !!unsupported }))}
            onChange={(operation) => update({ target: { ...target, operation: operation ?? '' }, edits: {} })}
          />
        )}
      </Shown>
      {soap.request && (
        <Shown of={soap.request}>
          {({ fields, more_fields: more }) => (more ?? !fields) && <p className="small warn-text" role="status">{t(more ? 'soap.mapper.moreFields' : 'soap.mapper.noFields')}</p>}
        </Shown>
      )}
      <details className="fold" open={hadExample || undefined}><summary>{t('soap.mapper.example')}</summary>{children}</details>
    </>
  )
}
