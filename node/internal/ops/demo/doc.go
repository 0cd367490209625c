// Package demo is what `signalbox up --demo` shows: two small integrations made
// of TypeScript packages and definitions, as a user of the product would write
// them, and the partner system that they call.
//
// It offers [Packages] and [Documents] (what is deployed and applied), [Samples]
// (the input files that the README uses), [Tour] (the commands to try) and
// [NewPartner] (the stand-in of the other company's REST API). [Demo] installs all of it
// on a node, without changing what is there, and serves the partner beside it. It also runs
// the traffic generator that the job demo.traffic starts.
//
// How packages are deployed and secrets sealed it is told. It imports odb.
package demo
