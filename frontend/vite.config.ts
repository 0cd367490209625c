import react from '@vitejs/plugin-react'
import { defineConfig } from 'vitest/config'

export default defineConfig({
  plugins: [react()],
  // Relative addresses: the same files are served by a node, a browser mode and the window.
  base: './',
  build: {
    target: 'es2023',
    // Nothing may stand in the page itself: the content security policy allows files only.
    assetsInlineLimit: 0,
    modulePreload: { polyfill: false },
    chunkSizeWarningLimit: 1200,
  },
  // The manual and the sources of @signalbox/sdk, which the type checker reads, are not below this folder.
  server: { fs: { allow: ['..'] } },
  test: {
    environment: 'happy-dom',
    // One window and one set of modules a worker: making these anew for each file took most of the time.
    isolate: false,
    setupFiles: ['src/text/preload.ts'],
    include: ['src/**/*.test.{ts,tsx}'],
    // These limits only end a test that hangs; speed targets are in src/testkit.ts.
    testTimeout: 120_000,
    hookTimeout: 120_000,
    // Files share a worker's modules, so their order and their worker must not depend on timing.
    fileParallelism: false,
    sequence: { shuffle: { files: true }, seed: Number(process.env.SIGNALBOX_TEST_SEED || 1) },
  },
})
