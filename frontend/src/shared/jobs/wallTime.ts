/** Normalizes a typed 24-hour time to `2027-03-28T02:30` or, with `timeOnly`, to `02:30`. Invalid text yields ''. */
export function parseWallTime(text: string, timeOnly: boolean): string {
  const [, day, hour, minute] = /^(?:(\d{4}-\d\d-\d\d)[T ])?([01]?\d|2[0-3]):([0-5]\d)$/.exec(text.trim()) ?? []
  if (hour === undefined || timeOnly !== (day === undefined)) return ''
  const time = `${hour.padStart(2, '0')}:${minute}`
  if (day === undefined) return time
  const date = new Date(`${day}T00:00Z`)
  return !Number.isNaN(date.getTime()) && date.toISOString().startsWith(day) ? `${day}T${time}` : ''
}
