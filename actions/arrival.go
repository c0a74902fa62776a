package actions

// Arrival is how a started node caught up.
type Arrival string

// The ways a node catches up.
const (
	CameUnknown Arrival = ""
	CameCurrent Arrival = "current" // it had missed nothing
	CameByIST   Arrival = "ist"
	CameBySST   Arrival = "sst"
)

var arrivals = map[Arrival]string{
	CameUnknown: "how it got its state is unknown", CameCurrent: "it has received nothing since",
	CameByIST: "it came back by IST", CameBySST: "it came back by SST",
}

func (a Arrival) String() string { return arrivals[a] }
