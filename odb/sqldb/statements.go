package sqldb

// statement names one statement of the catalogue.
type statement int

// Every statement that this package runs besides migrations.
const (
	bumpRevision statement = iota
	lockRevision
	holdRevision
	newestRevision
	takeRevision // of one name, 4 and 64: see sized
	takeRevision4
	takeRevision64

	allDefinitions
	definitionsAt
	findDefinitions
	findDefinitions4
	findDefinitions64
	findTargets
	findTargets4
	findTargets64
	readDefinition
	lastVersion
	insertDefinition
	updateDefinition
	parkDefinition
	deleteDefinition

	referrersOf
	referrersOf4
	referrersOf64
	insertRef
	deleteRef
	deleteRefs
	deleteRefs4
	deleteRefs64
	moveRefs

	claimOwner
	allRefs
	refsWithin
	allClaims
	insertClaim
	deleteClaim
	deleteClaims
	deleteClaims4
	deleteClaims64

	insertChangeSet
	insertChange
	rewriteChange
	rehashChangeSet
	readChangeSet
	historyAll
	historyOfKind
	historyOfName
	historyOfDefinition
	oldestAll // the same four, oldest first
	oldestOfKind
	oldestOfName
	oldestOfDefinition
	changesOf
	changesBetween

	packageExists
	newestPackage
	insertPackage
	readPackage
	allPackages
	packagesNamed
	storedPackages // of one hash, 4 and 64: see sized
	storedPackages4
	storedPackages64

	insertAccount
	readAccount
	allAccounts
	updateAccount
	deleteAccount
	insertToken
	readToken
	allTokens
	deleteToken
	deleteTokensOf

	countPasswords
	claimAccount
	lockLockout
	insertLockout
	updateLockout
	readLockout
	allLockouts
	deleteLockout

	seedLease
	holdLease
	takeLease
	renewLease
	releaseLease
	readLease
	releaseLock
	oldLocks
	raiseLocks
	highestLock
	advanceLocks
	expireLeases
	dropLock

	lockAuditHead
	readAuditHead
	moveAuditHead
	insertAudit
	listAudit
	readAudit

	insertMark
	updateMark
	readMark
	insertMember
	readMember
	allMembers
	reportMember
	rotateMember
	weighMember
	removeMember
	insertJoinToken
	useJoinToken
	readJoinToken
	allJoinTokens
	deleteJoinToken
	clearJoinTokens
	insertJoin
	deleteJoin
	clearJoins
	countJoins
	countJoinsFrom
	readJoin
	allJoins
	decideJoin

	readLogStart
	insertLogStart
	moveLogStart
	historyCost
	historySince
	auditCost
	auditSince
	storedSizes
	loggedSpans
	loggedCode
	dropChanges
	dropDeleted
	dropChangeSets
	firstAudit
	dropAudit
	dropPackage

	holdTerm
	seeTerm
	insertRun
	insertRuns // many at once, where each statement takes a round trip
	changeRun
	changeRuns
	readRun
	runsOfJob
	runsOfJobOldest
	runsOfStates
	runsOfStatesOldest
	runsOfAll
	runsOfAllOldest
	askedRuns
	allJobStates
	countJob
	pauseFailing
	pauseJob
	resumeJob
	insertJobState
	loseRuns
	runCost
	countOldRuns
	oldRuns
	dropRuns // of one id, 4 and 64: see sized
	dropRuns4
	dropRuns64

	takeOnce
	holdOnce
	insertOnce
	readOnce
	renewOnce
	endOnce
	dropOnce
	onceCost
	countOldOnces
	oldOnces
	forgetOnce
	listOnces
	lostOnces
	putOnce
	replaceOnce
	deleteOnce

	schemaVersion
	dumpMoment
	pollRevision
	shareGate
	closeGate
	readGate
	moveRevision
	readMeta
	insertMeta
	deleteMeta

	journalRange
	insertVersion
	beginDurable

	lockQueues
	lockQueues4
	lockQueues64
	insertQueue
	growQueue
	countQueue
	shrinkQueue
	advanceQueue
	allQueues
	queueCounters
	deleteQueue

	insertMessage
	insertMessage4
	insertMessage16
	messageSizes
	readMessages
	countAttempts
	deleteMessages

	insertDelayed
	nextDue
	dueMessages
	releaseDelayed
	deleteDelayed

	findMessageIDs
	findMessageIDs4
	findMessageIDs64
	insertMessageID
	insertMessageID4
	insertMessageID16
	deleteMessageID
	expiredMessageIDs
	deleteExpiredIDs
	channelLastChanged
	orphanedQueues
	wrongCounters
	messageCost

	lockDeadCount
	insertDeadCount
	updateDeadCount
	allDeadCounts
	lockDeadLetter
	insertDeadLetter
	readDeadLetter
	deleteDeadLetter
	allDeadLetters
	deadLettersOf
	allDeadLettersOldest
	deadLettersOfOldest

	lockFence
	readCursor
	insertCursorEntry
	upsertCursorEntry
	upsertFencedEntry
	deleteCursorEntry
	deleteCursor
	firstCursor
	nextCursor
	cursorLastWritten

	delayedAfter
	readDelayed
	replaceDelayed
	replaceMessage
	firstDeadLetters
	deadLettersAfter
	replaceDeadSummary
	replaceDeadBody
	lockCursorEntry
	replaceCursorEntry

	lockWorkflowRuns
	lockWorkflowRuns4
	lockWorkflowRuns64
	insertWorkflowRun
	insertWorkflowRun16
	updateWorkflowRun
	deleteWorkflowRun
	pauseWorkflowRuns
	unfinishedWorkflowRuns
	readWorkflowRun
	listWorkflowRuns
	listWorkflowGroup
	countWorkflowRuns
	countFoundWorkflows
	countOverdueWorkflows
	expiredWorkflowRuns
	workflowPackages
	workflowCost
	insertWorkflowEvent
	insertWorkflowEvent16
	updateWorkflowEvent
	deleteWorkflowEvents
	readWorkflowEvent
	workflowEventsAfter
	workflowBodies
	workflowBodies4
	workflowBodies64

	statements // their number
)
