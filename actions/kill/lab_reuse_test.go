package kill

import (
	"bufio"
	"database/sql"
	"debug/elf"
	"encoding/binary"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/model/threads"
)

// reusedID gives the ID of a thread that a plan is to kill to another client, which sends the same statement.
//
// MariaDB's thread IDs count up to 2^32-1 and then continue in the largest gap between the IDs in use
// (recalculate_thread_id_range). The test cannot wait for that, and so moves the counter in the server's memory.
func reusedID(t *testing.T, c *cluster.Cluster) {
	const sleep = "SELECT SLEEP(600)"
	n := c.Node(1)
	counter, err := findCounter(n.PID())
	if err != nil {
		t.Skipf("thread IDs cannot be made to repeat: %v", err)
	}
	console := actiontest.LabConsole(t, c, "ops", actions.Session{})
	for _, kind := range []Kind{Query, Connection} {
		first := actiontest.LabClient(t, n, "killing")
		id := idOf(t, first)
		background(t.Context(), first, sleep)
		thread := active(console, n.Name, id)
		outdated := plan(console, kind, thread.Key())
		endSession(t, n, id)

		second := counter.connectAs(t, n, id)
		ended := background(t.Context(), second, sleep)
		console.Thread("the second client at work", func(now *threads.Thread) bool {
			return now.Key() == thread.Key() && now.Host != thread.Host && now.Query == sleep
		})
		if result, _ := console.RunPlan(outdated); result.Stage == actions.Done {
			t.Errorf("want no %s of a reused ID, got %+v", killWords[kind].action, result)
		}
		select {
		case err := <-ended:
			t.Errorf("%s has hit the second client: %v", killWords[kind].action, err)
		default:
			endSession(t, n, id)
		}
	}
}

// endSession returns once the ID is free.
func endSession(t *testing.T, n *cluster.Node, id uint64) {
	t.Helper()
	actiontest.Must(t, n.Exec(t.Context(), fmt.Sprint("KILL CONNECTION ", id)))
	observer := actiontest.LabClient(t, n, "")
	testkit.AwaitValue(t, "its sessions", 0, func() (left int) {
		const count = "SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE ID = ?"
		actiontest.Must(t, observer.QueryRowContext(t.Context(), count, id).Scan(&left))
		return left
	})
}

// connectAs opens a connection that gets a free ID. The counter is put back, since the next IDs may be in use.
func (c *idCounter) connectAs(t *testing.T, n *cluster.Node, id uint64) *sql.Conn {
	t.Helper()
	highest, err := c.get()
	actiontest.Must(t, err)
	actiontest.Must(t, c.set(id-1))
	conn := actiontest.LabClient(t, n, "killing")
	actiontest.Must(t, c.set(highest))
	if got := idOf(t, conn); got != id {
		t.Fatalf("want the ID %d, got %d", id, got)
	}
	return conn
}

// idCounter is the address of the counter in a server's memory.
type idCounter struct {
	memory string
	at     int64
}

func findCounter(pid int) (*idCounter, error) {
	program := fmt.Sprintf("/proc/%d/exe", pid)
	file, err := elf.Open(program)
	if err != nil {
		return nil, err
	}
	defer func() { _ = file.Close() }()
	symbols, err := file.DynamicSymbols()
	if err != nil {
		return nil, err
	}
	base, err := loadedAt(pid)
	if err != nil {
		return nil, err
	}
	for _, s := range symbols {
		if s.Name == "global_thread_id" && s.Size == 8 {
			c := &idCounter{fmt.Sprintf("/proc/%d/mem", pid), int64(base + s.Value)}
			_, err := c.get()
			return c, err
		}
	}
	return nil, fmt.Errorf("%s does not name its counter", program)
}

// loadedAt returns the load address of a process's executable.
func loadedAt(pid int) (base uint64, err error) {
	maps, err := os.Open(fmt.Sprintf("/proc/%d/maps", pid))
	if err != nil {
		return 0, err
	}
	defer func() { _ = maps.Close() }()
	program, err := os.Readlink(fmt.Sprintf("/proc/%d/exe", pid))
	if err != nil {
		return 0, err
	}
	for lines := bufio.NewScanner(maps); lines.Scan(); {
		if strings.HasSuffix(lines.Text(), program) {
			_, err = fmt.Sscanf(lines.Text(), "%x-", &base)
			return base, err
		}
	}
	return 0, fmt.Errorf("%s is not in its own memory", program)
}

func (c *idCounter) get() (uint64, error) {
	f, err := os.OpenFile(c.memory, os.O_RDWR, 0)
	if err != nil {
		return 0, err
	}
	defer func() { _ = f.Close() }()
	var word [8]byte
	if _, err := f.ReadAt(word[:], c.at); err != nil {
		return 0, err
	}
	v := binary.LittleEndian.Uint64(word[:])
	if v == 0 || v >= 1<<32 {
		return 0, fmt.Errorf("the counter holds %d, which is no thread id", v)
	}
	return v, nil
}

func (c *idCounter) set(v uint64) error {
	f, err := os.OpenFile(c.memory, os.O_RDWR, 0)
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }()
	var word [8]byte
	binary.LittleEndian.PutUint64(word[:], v)
	_, err = f.WriteAt(word[:], c.at)
	return err
}
