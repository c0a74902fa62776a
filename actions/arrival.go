package actions

// Arrival is how a started node caught up.
type Arrival string

// The ways a node catches up.
const (
	ArrivalUnknown Arrival = ""
	ArrivalCurrent Arrival = "current" // it had missed nothing
	ArrivalIST     Arrival = "ist"
	ArrivalSST     Arrival = "sst"
)

var arrivals = map[Arrival]string{
	ArrivalUnknown: "how it got its state is unknown", ArrivalCurrent: "it has received nothing since",
	ArrivalIST: "it rejoined by IST", ArrivalSST: "it rejoined by SST",
}

func (a Arrival) String() string { return arrivals[a] }
