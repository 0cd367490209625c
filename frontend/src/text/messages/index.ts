// The German texts of the server's messages, by code. Their English texts come from the server.
const files = import.meta.glob<Record<string, string>>('./*.json', { eager: true, import: 'default' })

export const germanMessages: ReadonlyMap<string, string> = new Map(Object.values(files).flatMap((texts) => Object.entries(texts)))
