// A Vitest reporter that prints the events of `go test -json`, which build/tiers reads.
import type { SerializedError, TestCase, TestModule } from 'vitest/node'

const actions = { passed: 'pass', failed: 'fail', skipped: 'skip', pending: 'fail' }

function emit(Action: string, Test?: string, Output?: string): void {
  process.stdout.write(JSON.stringify({ Action, Package: 'frontend', Test, Output }) + '\n')
}

function emitErrors(test: string | undefined, errors: readonly SerializedError[]): void {
  for (const { stack, message, diff } of errors) emit('output', test, `${stack ?? message}\n${typeof diff === 'string' ? diff + '\n' : ''}`)
}

export default class EventReporter {
  onTestCaseResult(test: TestCase): void {
    const { state, errors = [] } = test.result()
    const name = `${test.module.relativeModuleId} > ${test.fullName} #${test.id.split('_').slice(1).join('.')}`
    emitErrors(name, errors)
    emit(actions[state], name)
  }

  onTestRunEnd(modules: readonly TestModule[], unhandled: readonly SerializedError[], reason: string): void {
    const outside = [...unhandled, ...modules.flatMap((file) => [file, ...file.children.allSuites()].flatMap((suite) => suite.errors()))]
    emitErrors(undefined, outside)
    const passed = reason === 'passed' && outside.length === 0
    if (!passed && outside.length === 0) emit('output', undefined, 'FAIL\n') // only tests failed
    emit(passed ? 'pass' : 'fail')
  }
}
