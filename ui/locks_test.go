package ui

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
	"github.com/galeratop/galeratop/ui/statements"
)

// lockScenes are the situations of the goldens of the Locks pane.
var lockScenes = map[string]func() *world{
	"calm": func() *world { return locked(model.Locks{Metadata: true}) },
	"blind": func() *world {
		return locked(model.Locks{Blind: "metadata locks not visible: INSTALL SONAME 'metadata_lock_info'"})
	},
	"chain":     lockChain,
	"pile-up":   metadataPileUp,
	"read-lock": readLock,
	"ddl":       schemaChange,
}

// locked is a calm cluster with these locks on every node.
func locked(l model.Locks) *world {
	return cluster(3).with(func(_ uint64, n *model.Node) {
		own := l
		own.At = n.Sample.At
		n.Sample.Slow.Locks = &own
	})
}

// put adds threads to a node.
func put(n *model.Node, rows ...model.Process) {
	n.Sample.Processes.Rows = append(n.Sample.Processes.Rows, rows...)
}

func client(id uint64, seconds int, state, query string) model.Process {
	p := model.Process{
		ID: id, User: "shop_web", Host: fmt.Sprintf("10.1.2.9:5%04d", id), DB: "shop", Command: "Query", State: state,
		Time: time.Duration(seconds) * time.Second, Query: query,
	}
	if query == "" {
		p.Command = "Sleep"
	}
	return p
}

func lockChain() *world {
	row := func(thread uint64, object string, pending bool, age int) model.Lock {
		return model.Lock{Thread: thread, Kind: model.LockRow, Object: object, Mode: "X", Record: "1", Pending: pending, Age: draw.Seconds(float64(age))}
	}
	l := model.Locks{Metadata: true, Known: []model.Lock{
		row(501, "shop.orders (PRIMARY)", false, 0), row(502, "shop.orders (PRIMARY)", true, 38),
		row(502, "inventory.stock (PRIMARY)", false, 0), row(503, "inventory.stock (PRIMARY)", true, 21), row(504, "inventory.stock (PRIMARY)", true, 4),
	}}
	return locked(model.Locks{}).on("db1", 1, func(n *model.Node) {
		own := l
		own.At = n.Sample.At
		n.Sample.Slow.Locks = &own
		n.Sample.Status.RowLockWaits = model.N(3)
		put(n, client(501, 95, "", ""), client(502, 38, "Updating", "UPDATE shop.orders SET status = 'paid by 4111' WHERE id = 88121"),
			client(503, 21, "Updating", "UPDATE inventory.stock SET quantity = quantity - 1 WHERE product_id = 4711"),
			client(504, 4, "Updating", "UPDATE inventory.stock SET quantity = quantity - 3 WHERE product_id = 4711"))
		n.Sample.Slow.Transactions.Rows = []model.Transaction{
			{Thread: 501, State: "RUNNING", Age: 97 * time.Second, Modified: 1200, Locked: 1201},
			{Thread: 502, State: "LOCK WAIT", Age: 40 * time.Second, Modified: 3, Locked: 5},
		}
	})
}

const waitsForMetadata = "Waiting for table metadata lock"

func metadataPileUp() *world {
	return locked(model.Locks{Blind: "metadata locks not visible: INSTALL SONAME 'metadata_lock_info'"}).on("db2", 1, func(n *model.Node) {
		s := &n.Sample.Status // in total order, the ALTER would abort the transaction
		s.LocalState, s.StateComment, s.DesyncCount = model.N(2), "Donor/Desynced", model.N(1)
		put(n, client(601, 312, "", ""), client(602, 44, waitsForMetadata, "ALTER TABLE orders ADD INDEX status_created (status, created_at)"))
		for i := range uint64(14) {
			put(n, client(610+i, 40-int(i), waitsForMetadata, fmt.Sprintf("SELECT * FROM orders WHERE id = %d", i)))
		}
		n.Sample.Slow.Transactions.Rows = append(n.Sample.Slow.Transactions.Rows, model.Transaction{Thread: 601, State: "RUNNING", Age: 312 * time.Second})
	})
}

// listedPileUp is metadataPileUp on a server that lists the holder's lock.
func listedPileUp() *world {
	return metadataPileUp().on("db2", 1, func(n *model.Node) {
		held := model.Lock{Thread: 601, Kind: model.LockMetadata, Object: "shop.orders", Mode: "SHARED_READ"}
		n.Sample.Slow.Locks = &model.Locks{Reading: model.Reading{At: n.Sample.At}, Metadata: true, Known: []model.Lock{held}}
	})
}

func readLock() *world {
	return locked(model.Locks{Metadata: true}).on("db3", 1, func(n *model.Node) {
		n.Sample.Slow.Locks.Known = []model.Lock{{Thread: 701, Kind: model.LockBackup, Mode: "BACKUP_FTWRL2", Age: time.Minute}}
		put(n, client(701, 61, "Sending data", "SELECT /*!40001 SQL_NO_CACHE */ * FROM `orders`"),
			client(702, 50, "Waiting for backup lock", "INSERT INTO orders VALUES (1)"), client(703, 12, "Waiting for certification", "COMMIT"))
	})
}

func schemaChange() *world {
	const alter = "ALTER TABLE shop.orders ADD COLUMN gift_note VARCHAR(200) NULL"
	return locked(model.Locks{Metadata: true}).on("db1", 1, func(n *model.Node) {
		put(n, client(801, 20, "altering table", alter), client(802, 18, "Waiting for TOI DDL", "INSERT INTO orders VALUES (1)"))
	}).on("db2", 1, func(n *model.Node) {
		n.Sample.Slow.Locks.Known = []model.Lock{{Thread: 42, Kind: model.LockMetadata, Object: "shop.orders", Mode: "SHARED_READ_ONLY", Age: 2 * time.Minute}}
		applier := client(2, 20, waitsForMetadata, alter)
		applier.User, applier.Host, applier.Command = model.SystemUser, "", "Sleep"
		n.Sample.Processes.Rows = append([]model.Process{applier}, n.Sample.Processes.Rows[:fewClients]...)
		put(n, client(42, 120, "", ""))
	})
}

// fewClients is how many of a fixture's threads run for clients; the appliers follow.
const fewClients = 5

func TestTheLocksPaneLooksAsItDid(t *testing.T) {
	for scene, build := range lockScenes {
		for _, size := range sizes {
			for look, opt := range map[string]console.Options{"colour": {}, "ascii": {NoColor: true, ASCII: true}} {
				if look == "ascii" && size[0] != 80 {
					continue
				}
				name := fmt.Sprintf("locks-%s-%s-%dx%d", scene, look, size[0], size[1])
				t.Run(name, func(t *testing.T) {
					watch(t, build(), opt, size[0], size[1], func(s *screen) {
						s.Press("6").Tick(3).Golden(name, look == "colour").uncoloured(look != "colour")
					})
				})
			}
		}
	}
}

func TestALocksRootTellsWhatItHoldsUp(t *testing.T) {
	watch(t, listedPileUp(), console.Options{NoColor: true}, 160, 50, func(s *screen) {
		s.Press("6").Tick(2).Line("601").Has("blocks 15, oldest 44s", "idle in an open transaction")
		s.Line("602").Has("metadata lock shop.orders", "ALTER TABLE orders")
	})
	watch(t, metadataPileUp(), console.Options{NoColor: true}, 160, 50, func(s *screen) {
		s.Press("6").Tick(2).Line("601").Has("a guess")
		s.Has("INSTALL SONAME 'metadata_lock_info'")
	})
}

func TestEqualWaitersAreOneRow(t *testing.T) {
	watch(t, metadataPileUp(), console.Options{NoColor: true}, 160, 50, func(s *screen) {
		s.Press("6").Tick(2).Lacks("615", "623").Line("×14").Has("from orders where id = ?")
		s.Press("End", "Enter").Has("615", "623").Lacks("×14")
	})
}

func TestTheRootIsFoundAfterTheSelectedWaiterHasEnded(t *testing.T) {
	w := listedPileUp().on("db2", 4, func(n *model.Node) {
		rows := &n.Sample.Processes.Rows
		*rows = slices.DeleteFunc(*rows, func(p model.Process) bool { return p.ID == 623 })
	})
	watch(t, w, console.Options{NoColor: true}, 160, 50, func(s *screen) {
		s.Press("6").Tick(2).Press("End", "Enter", "End").Tick(3).Press("r")
		if !strings.Contains(s.Selected(), "601") {
			t.Errorf("selected: %q", s.Selected())
		}
	})
}

func TestALongQueueForALockIsFoldedOnlyAsFarAsItDoesNotFit(t *testing.T) {
	metadataPileUp := func() *world {
		return metadataPileUp().on("db2", 1, func(n *model.Node) {
			for i := range n.Sample.Processes.Rows {
				if p := &n.Sample.Processes.Rows[i]; p.ID >= 610 && p.ID <= 623 {
					p.Query = fmt.Sprintf("SELECT c%d FROM orders", p.ID-610)
				}
			}
		})
	}
	watch(t, metadataPileUp(), console.Options{NoColor: true}, 160, 50, func(s *screen) {
		s.Press("6").Tick(2).Has("15 threads wait", "615", "623").Lacks("Enter lists them")
	})
	watch(t, metadataPileUp(), console.Options{NoColor: true}, 160, 18, func(s *screen) {
		s.Press("6").Tick(2).Has("15 threads wait", "Enter lists them").Lacks("623")
		s.Press("End", "Enter", "End").Has("623").Lacks("Enter lists them")
		s.Tick(2).Has("623").Press("Esc")
	})
	watch(t, metadataPileUp(), console.Options{NoColor: true}, 160, 18, func(s *screen) {
		s.Press("6").Tick(2).Press("/", "id:623", "Enter").Has("623")
	})
}

func TestAThreadOfTheLocksPaneIsFollowedAndOpened(t *testing.T) {
	w := lockChain()
	watch(t, w, console.Options{NoColor: true}, 120, 30, func(s *screen) {
		s.Press("6").Tick(2).Press("Home", "Down")
		if !strings.Contains(s.Selected(), "502") {
			t.Fatalf("selected: %q", s.Selected())
		}
		s.Tick(2)
		if !strings.Contains(s.Selected(), "502") {
			t.Errorf("after a refresh: %q", s.Selected())
		}
		s.Has("in mode X").Line("502").Has("row lock shop.orders")
		s.Press("r")
		if !strings.Contains(s.Selected(), "501") {
			t.Errorf("the root: %q", s.Selected())
		}
		s.Press("Enter").Has("501").Press("Esc", "Down", "Esc")
		if !strings.Contains(s.Selected(), "501") {
			t.Errorf("not back at the first row: %q", s.Selected())
		}
	})
}

func TestTheThreadOfTheSelectedRowIsChosen(t *testing.T) {
	e := &console.Env{Snap: lockChain().Next(), Kit: draw.Kit{St: &draw.Styles{}, G: draw.Unicode}}
	p := statements.NewLocks(e)
	p.Refresh()
	if c := p.SelectedThreads(); len(c) != 1 || c[0].ID != 501 || c[0].Blocks != 3 {
		t.Errorf("chosen: %+v", c)
	}
	e.Snap = metadataPileUp().Next()
	p.Refresh()
	if p.End(true); len(p.SelectedThreads()) != 14 {
		t.Errorf("of the 14 equal waiters on one line, these are chosen: %+v", p.SelectedThreads())
	}
	e.Snap = lockChain().Next()
	e.Snap.Nodes[0].Sample.Processes.Rows = e.Snap.Nodes[0].Sample.Processes.Rows[:3]
	e.Snap.Nodes[0].Sample.Processes.Left = 9
	p.Refresh()
	p.End(false)
	if c := p.SelectedThreads(); c != nil || len(p.List.Rows) == 0 {
		t.Errorf("a thread of which only the number is known is chosen: %+v", c)
	}
}

func TestAGuessedHolderIsNotOfferedForAKill(t *testing.T) {
	e := &console.Env{Snap: metadataPileUp().Next(), Kit: draw.Kit{St: &draw.Styles{}, G: draw.Unicode}}
	p := statements.NewLocks(e)
	p.Refresh()
	if p.End(false); p.List.Current().ID != 601 || p.SelectedThreads() != nil || p.WhyNoThread() == "" {
		t.Errorf("at thread %d, chosen: %+v", p.List.Current().ID, p.SelectedThreads())
	}
	e.Snap = listedPileUp().Next()
	p.Refresh()
	if c := p.SelectedThreads(); len(c) != 1 || c[0].ID != 601 {
		t.Errorf("once the server lists its lock, chosen: %+v", c)
	}
}

func TestTheLocksPaneShowsAThreadWithItsWholeTree(t *testing.T) {
	watch(t, lockChain(), console.Options{NoColor: true}, 160, 50, func(s *screen) {
		s.Press("6").Tick(2).Press("/", "quantity - 3", "Enter").Has("501", "503", "504", "3 of 3 waiting threads")
		s.Press("/", "xyz", "Enter").Lacks("503")
	})
}

func TestNoLiteralIsShownInTheLocksPane(t *testing.T) {
	watch(t, lockChain(), console.Options{NoColor: true, Privacy: true}, 160, 50, func(s *screen) {
		s.Press("6").Tick(2).Press("Home", "Down").Lacks("4111", "88121", "shop_web", "10.1.2.9")
	})
}

func TestWhoWaitsForASchemaChangeElsewhereIsToldSo(t *testing.T) {
	w := locked(model.Locks{Metadata: true}).on("db1", 1, func(n *model.Node) {
		put(n, client(802, 18, "Waiting for TOI DDL", "INSERT INTO orders VALUES (1)"))
	})
	watch(t, w, console.Options{}, 160, 40, func(s *screen) {
		s.Press("6").Tick(3).Has("a schema change on another node").Lacks("holder unknown")
	})
}
