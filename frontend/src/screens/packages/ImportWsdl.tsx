// Generates a typed client from the WSDL of a connection.
import { Button, Select } from '@mantine/core'
import { useMutation, useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { useDefinitions } from '../../api/queries'
import { hasWSDL, soapPreset } from '../../shared/connections/wsdl'
import { generateClient } from '../../shared/packages/apiDocument'
import { href } from '../../shared/router/router'
import { Dialog } from '../../shared/ui/Dialog'
import { Blank, Failed, Shown } from '../../shared/ui/states'
import { t } from '../../text'
import { type ImportProps, Summary } from './ImportOpenApi'

export function ImportWsdl(props: ImportProps) {
  const outgoings = useDefinitions(props.cluster.id, 'outgoing')
  return (
    <Dialog title={t('soap.client.title')} size="lg" onClose={props.onClose}>
      <Shown of={outgoings}>
        {(all) => {
          const names = all.filter((one) => hasWSDL(one.spec)).map((one) => one.name)
          return names.length > 0
            ? <Choice {...props} names={names} />
            : <Blank title={t('soap.client.none')}><Button component="a" href={href(['c', props.cluster.id, 'new', 'outgoing'], { preset: soapPreset })}>{t('soap.client.create')}</Button></Blank>
        }}
      </Shown>
    </Dialog>
  )
}

function Choice({ cluster, names, conflict, onDone, onClose }: ImportProps & { names: string[] }) {
  const [name, setName] = useState(names[0] ?? '')
  const generated = useQuery({
    queryKey: ['wsdl-client', cluster.id, name], retry: false, gcTime: 0, staleTime: Infinity,
    queryFn: ({ signal }) => generateClient(cluster.id, { name, wsdl: true }, signal),
  })
  const client = generated.data
  const problem = client && conflict(client, name)
  const add = useMutation({ mutationFn: async () => client && onDone(client, name) })
  return (
    <div className="form">
      <Select label={t('guide.connection')} searchable limit={100} allowDeselect={false} data={names} value={name} onChange={(next) => setName(next ?? name)} />
      <Shown of={generated}>{(one) => <Summary client={one} />}</Shown>
      {problem && <div className="box bad" role="alert">{problem}</div>}
      {add.isError && <Failed error={add.error} />}
      <div className="row end">
        <Button variant="default" onClick={onClose}>{t('action.cancel')}</Button>
        <Button disabled={!client || !!problem} onClick={() => add.mutate()}>{t('soap.client.generate')}</Button>
      </div>
    </div>
  )
}
