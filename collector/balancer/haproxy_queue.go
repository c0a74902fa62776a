package balancer

import (
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
)

// haproxyLoad is what the rows of one pool say of its limits.
type haproxyLoad struct {
	waiting       int64
	limit         int64 // the sum of maxconn over the servers that have reached it
	admitted      int64 // sessions in the last second
	frontendLimit int64 // 0 unless it is reached
}

func (l *haproxyLoad) add(row statsRow) {
	number := func(column string) int64 { return max(model.ParseNum(row.get(column)).V, 0) }
	full := number("slim") > 0 && number("scur") >= number("slim")
	l.waiting += number("qcur")
	switch {
	case full && row.get("type") == typeFrontend:
		l.frontendLimit = number("slim")
	case full && row.get("type") == typeServer:
		l.limit, l.admitted = l.limit+number("slim"), l.admitted+number("rate")
	}
}

// queuesOf estimates a wait by how fast the queue moves. HAProxy's own qtime knows only the clients that got through.
func queuesOf(pools []*haproxyPool) (queues []model.Queue) {
	for _, p := range pools {
		switch l := p.load; {
		case l.limit > 0 && l.waiting > 0:
			wait := time.Duration(l.waiting) * time.Second / time.Duration(max(l.admitted, 1))
			queues = append(queues, model.Queue{Pool: p.name, Limit: l.limit, Waiting: int(l.waiting), Wait: wait})
		case l.frontendLimit > 0:
			queues = append(queues, model.Queue{Pool: p.name, Limit: l.frontendLimit, Frontend: true})
		}
	}
	return queues
}

// globalQueue returns the queue of an HAProxy that has reached its global maxconn, from the answer to "show info".
func globalQueue(info string) []model.Queue {
	number := func(name string) int64 {
		_, rest, _ := strings.Cut(info, "\n"+name+": ")
		value, _, _ := strings.Cut(rest, "\n")
		return model.ParseNum(value).V
	}
	if limit := number("Maxconn"); limit > 0 && number("CurrConns") >= limit {
		return []model.Queue{{Pool: "the global maxconn", Limit: limit, Frontend: true}}
	}
	return nil
}
