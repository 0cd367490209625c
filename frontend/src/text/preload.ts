// Loads every language before the unit tests, so that setLanguage takes effect at once.
import { loadLanguage } from '.'

await loadLanguage('de')
