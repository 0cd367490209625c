// The sources of @signalbox/sdk, by their path in that package.
const found = import.meta.glob<string>(['../../../../../node/sdk/typescript/{index,integration,test,lib.d,model.d}.ts', '../../../../../node/sdk/typescript/src/**/*.ts', '!**/src/web/**'], { query: '?raw', import: 'default', eager: true })

export const sdkFiles: Record<string, string> = Object.fromEntries(Object.entries(found).map(([path, text]) => [path.split('/typescript/').at(-1) ?? path, text]))
