// Everything that German adds to the first screen. It is loaded on demand.
export { de } from './de'
export { germanMessages } from './messages'
