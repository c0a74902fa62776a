package preflight

// Kind is what a start would do.
type Kind string

// The kinds of verdicts.
const (
	JoinIST       Kind = "JOIN BY IST"
	JoinSST       Kind = "JOIN BY SST"
	Join          Kind = "JOIN"
	Bootstrap     Kind = "BOOTSTRAP"
	SecondCluster Kind = "BOOTSTRAP A SECOND CLUSTER"
	LosesWrites   Kind = "BOOTSTRAP WITHOUT THE NEWEST DATA"
	WithoutGalera Kind = "START WITHOUT GALERA"
	Refused       Kind = "REFUSED BY GALERA"
	Waits         Kind = "WAITS FOR EVER"
	Fails         Kind = "FAILS TO START"
	Unknown       Kind = "UNKNOWN"
)

// Code is a verdict's exit code, which reflects what the user has to do.
type Code int

// The exit codes. 2 is for a wrong command line.
const (
	CodeSafe    Code = 0
	CodeConsent Code = 1
	CodeUnknown Code = 3
	CodeDown    Code = 4
	CodeHarm    Code = 5
)

// Kinds are all verdicts, with their usual exit code and their meaning.
var Kinds = []struct {
	Kind    Kind
	Code    Code
	Meaning string
}{
	{JoinIST, CodeSafe, "the node joins the running group and receives only the write-sets it is missing"},
	{JoinSST, CodeConsent, "the node joins the running group, and all of its data is replaced by a donor's copy; safe with --accept-sst if the copy fits"},
	{Join, CodeUnknown, "a member listens, so the node joins, but whether by IST or by SST is unknown; safe with --accept-sst"},
	{Bootstrap, CodeSafe, "the node bootstraps the cluster, and rightly so: no other member is alive and it left last; 1 unless --bootstrap asks for it, because an option file that bootstraps will do so again"},
	{SecondCluster, CodeHarm, "the node bootstraps a second cluster beside the existing one; both take writes, which can never be merged"},
	{LosesWrites, CodeHarm, "the node bootstraps the cluster from old data; another node has newer data"},
	{WithoutGalera, CodeHarm, "the server starts standalone and takes writes that no other node gets"},
	{Refused, CodeDown, "the server starts, and Galera stops it for the reason given"},
	{Waits, CodeDown, "the server waits for members that never come, with its SQL port closed"},
	{Fails, CodeDown, "the server does not start"},
	{Unknown, CodeUnknown, "what would happen depends on something that could not be checked"},
}

func codeOf(kind Kind) Code {
	for _, k := range Kinds {
		if k.Kind == kind {
			return k.Code
		}
	}
	return CodeUnknown
}

// Codes are the exit codes with their meanings, in order.
var Codes = []struct {
	Code    Code
	Meaning string
}{
	{CodeSafe, "safe: start it"},
	{CodeConsent, "it would start, but needs approval first"},
	{2, "the command line is wrong; nothing was checked"},
	{CodeUnknown, "unknown: something that matters could not be checked"},
	{CodeDown, "it would not start; nothing else is harmed"},
	{CodeHarm, "do not start it: data would be split or lost"},
}
