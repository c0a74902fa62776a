package ask

import (
	"slices"
	"sync"
)

// OwnThreads tracks this process's connections by server UUID, so that they are not killed by mistake. Nothing on the
// server identifies them.
type OwnThreads struct {
	mutex sync.Mutex
	Of    map[string][]uint64
}

// Own holds the threads of all open sessions.
var Own = OwnThreads{Of: make(map[string][]uint64)}

// Add registers a thread.
func (o *OwnThreads) Add(server string, thread uint64) {
	o.mutex.Lock()
	defer o.mutex.Unlock()
	o.Of[server] = append(o.Of[server], thread)
}

// Remove forgets a thread that has ended.
func (o *OwnThreads) Remove(server string, thread uint64) {
	o.mutex.Lock()
	defer o.mutex.Unlock()
	kept := o.Of[server]
	if i := slices.Index(kept, thread); i >= 0 {
		kept = slices.Delete(kept, i, i+1)
	}
	if o.Of[server] = kept; len(kept) == 0 {
		delete(o.Of, server)
	}
}

// List returns the registered threads on a server.
func (o *OwnThreads) List(server string) []uint64 {
	o.mutex.Lock()
	defer o.mutex.Unlock()
	return slices.Clone(o.Of[server])
}
