//go:build linux

package faults

import (
	"cmp"
	"fmt"
	"math/rand/v2"

	"github.com/galeratop/galeratop/internal/testkit/lab/program"
)

const (
	writersNode = 1
	poolAccount = "web"
	readLock    = "FLUSH TABLES WITH READ LOCK"
	slowly      = " WHERE NOT SLEEP(0.2)" // on the rows of stock, this outlasts a round and needs no processor
)

// middle waits behind the holder, and the writers wait behind it.
type middle struct {
	name       string
	statements []string
	ordered    bool // in total order, so it stalls all nodes, and can come from any
}

const addColumn = "ALTER TABLE stock ADD note INT"

var (
	noMiddle     = middle{name: "nothing"}
	orderedSwap  = middle{"RENAME", []string{"RENAME TABLE stock TO former, fresh TO stock"}, true}
	orderedAlter = middle{"ALTER", []string{addColumn}, true}
	rollingAlter = middle{"ALTER in RSU", []string{"SET wsrep_OSU_method = RSU", addColumn}, false}
	tableFlush   = middle{"FLUSH TABLES stock", []string{"FLUSH TABLES stock"}, false}
	serverFlush  = middle{readLock, []string{readLock, "UNLOCK TABLES"}, false}
)

// holding is what the guilty sessions do.
type holding struct {
	name    string
	account string   // if it always has its own
	takes   []string // the holder sends these first
	runs    string   // and then this, which does not end
	repeats string   // or this, again and again
	peers   int      // further sessions of its job
	work    []string // of each peer; the last one does not end

	middles      []middle // those with which the writers stand
	holdsApplier bool     // other locks are aborted by an applier, or desync their node
}

func drawTableLock(r *rand.Rand) holding {
	mode := program.OneOf(r, "READ", "WRITE")
	statement := "LOCK TABLES stock " + mode
	h := holding{takes: []string{statement}, holdsApplier: true}
	h.middles = []middle{noMiddle, noMiddle, orderedSwap, orderedSwap, orderedAlter, rollingAlter, tableFlush}
	if mode == "WRITE" { // a global read lock waits for no reader
		h.middles = append(h.middles, serverFlush)
	}
	switch r.IntN(6) {
	case 0:
		h.name, h.repeats = statement+" with brief statements", "SELECT v FROM stock WHERE id = 1"
	case 1:
		h.name = statement + " with slow statements"
		h.repeats = "SELECT v FROM stock WHERE id < 4 AND NOT SLEEP(0.2)"
	case 2, 3: // InnoDB then knows of the lock, and lists a transaction
		h.name = "idle " + statement + " without autocommit"
		h.takes = []string{"SET autocommit = 0", statement}
	default:
		h.name = "idle " + statement
	}
	return h
}

func drawHolding(r *rand.Rand) holding {
	direct, behindReader := []middle{noMiddle}, []middle{rollingAlter, tableFlush}
	verb := program.OneOf(r, "DELETE FROM stock", "UPDATE stock SET v = v + 1")
	transaction := program.OneOf(r,
		holding{
			name: "an open transaction that read", takes: []string{"BEGIN", "SELECT v FROM stock WHERE id = 1"},
			middles: behindReader,
		},
		holding{
			name: "an open transaction that wrote", takes: []string{"BEGIN", "UPDATE stock SET v = v + 1"},
			middles: []middle{noMiddle, noMiddle, rollingAlter, tableFlush},
		})
	return program.OneOf(r, drawTableLock(r), drawTableLock(r), drawTableLock(r), transaction,
		holding{name: "idle " + readLock, takes: []string{readLock}, middles: direct},
		holding{name: "a backup in BLOCK_COMMIT", account: "backup", peers: 2, middles: direct, takes: []string{
			"BACKUP STAGE START", "BACKUP STAGE FLUSH", "BACKUP STAGE BLOCK_DDL", "BACKUP STAGE BLOCK_COMMIT",
		}},
		holding{
			name: "a parallel dump", takes: []string{readLock}, peers: 2 + r.IntN(3), middles: direct,
			work: []string{
				"START TRANSACTION WITH CONSISTENT SNAPSHOT", "SELECT /*!40001 SQL_NO_CACHE */ * FROM orders" + slowly,
			},
		},
		holding{name: "a long SELECT", runs: "SELECT SUM(v) FROM stock" + slowly, middles: behindReader},
		holding{
			name: "a long " + verb, runs: verb + slowly,
			middles: []middle{noMiddle, noMiddle, rollingAlter, tableFlush, serverFlush},
		})
}

// What a server has that could name the holder.
const (
	hasPlugin      = "metadata_lock_info"
	hasInstruments = "performance_schema"
	mayLoadPlugin  = "INSERT on mysql.plugin"
	hasNothing     = "nothing"
)

// standstill is a stall of the writers, and the shop in which it has to be ended.
type standstill struct {
	holder           holding
	middle           middle
	node, middleNode int
	account, server  string
	innocentWork     string // in the pool's open transaction
}

func drawStandstill(seed uint64) standstill {
	r := rand.New(rand.NewPCG(seed, 2))
	s := standstill{holder: drawHolding(r), node: writersNode}
	s.middle = program.OneOf(r, s.holder.middles...)
	s.account = cmp.Or(s.holder.account, program.OneOf(r, poolAccount, poolAccount, "batch"))
	s.server = program.OneOf(r, hasPlugin, hasInstruments, mayLoadPlugin, hasNothing)
	s.innocentWork = program.OneOf(r, "SELECT * FROM other", "UPDATE other SET v = v + 1 WHERE id = 1")
	if s.holder.holdsApplier && (s.middle.ordered || s.middle.statements == nil) {
		s.node = program.OneOf(r, writersNode, 3)
	}
	s.middleNode = s.node
	if s.middle.ordered {
		s.middleNode = program.OneOf(r, s.node, 2)
	}
	return s
}

func (s standstill) String() string {
	between := s.middle.name
	if s.middle.statements != nil {
		between += fmt.Sprint(" from db", s.middleNode)
	}
	return fmt.Sprintf("%s, by %s on db%d; between: %s; the server has %s",
		s.holder.name, s.account, s.node, between, s.server)
}
