import { MantineProvider } from '@mantine/core'
import { QueryClient, QueryClientProvider } from '@tanstack/react-query'
import { act, useState } from 'react'
import { createRoot } from 'react-dom/client'
import { expect, it, onTestFinished, vi } from 'vitest'
import type { Cluster, TodoItem } from '../../api/types'
import type { Task } from '../../shared/todo/task'
import { TaskDialog } from '../../shared/todo/TaskDialog'
import { eventually } from '../../testkit'
import { ItemCard } from './Card'

;(globalThis as Record<string, unknown>).IS_REACT_ACT_ENVIRONMENT = true

const cluster = { id: 'a', name: 'a', role: 'admin', signed_in_as: 'admin', urls: ['https://127.0.0.1:1'] } as Cluster
const item: TodoItem = { id: 'p', kind: 'position_reset', action: 'resume', role: 'operator', subject: 'rows', count: 1, position: { id: 'q1', table: 'orders', saved: '3' } }

function Desk() {
  const [task, setTask] = useState<Task>()
  return <><ItemCard cluster={cluster} current item={item} start={setTask} />{task && <TaskDialog task={task} onClose={() => setTask(undefined)} />}</>
}

it.each([['start', 'Read from the start'], ['saved', 'Continue from the saved position']])('a channel resumes from %s', async (from, label) => {
  const posted: unknown[] = []
  vi.stubGlobal('fetch', (url: string, init?: RequestInit) => {
    if (typeof init?.body === 'string') posted.push([url.replace(/^.*\/v1\//, ''), JSON.parse(init.body)])
    return Promise.resolve(Response.json({ items: [] }))
  })
  const box = document.body.appendChild(document.createElement('div'))
  const root = createRoot(box)
  onTestFinished(() => {
    act(() => root.unmount())
    box.remove()
    vi.unstubAllGlobals()
  })
  const click = (text: string) => act(async () => [...document.querySelectorAll('button')].find((one) => one.textContent === text)?.click())
  await act(async () => root.render(<QueryClientProvider client={new QueryClient()}><MantineProvider env="test"><Desk /></MantineProvider></QueryClientProvider>))
  expect(box.textContent).toContain('up to position 3. The table orders was then empty')
  await click(`${label}…`)
  await click(label)
  await eventually(() => act(async () => expect(posted).toEqual([['consumers/rows/resume', { id: 'q1', from }]])))
})
