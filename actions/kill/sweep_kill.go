package kill

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/model"
)

// Errors that KILL can return.
const errNoThread, errNoQuery = 1094, 1957

// attempts are by thread ID.
type attempts map[uint64]*attempt

// attempt is what a single kill has done to one connection.
type attempt struct {
	row    model.Process // as it was read before the last KILL
	at     time.Time     // just before that KILL
	sent   []string
	hits   int   // KILLs that the server has accepted
	misses int   // KILLs that came too late
	err    error // why the server has refused the last one, or why its answer is missing
}

// kill sends a KILL to each victim, as far as a pass has time. This file has all KILLs that go to a server.
func (w *sweeper) kill(ctx context.Context, victims []*thread, out *pass) (err error) {
	const atOnce = 1000
	out.unfinished, victims = out.unfinished || len(victims) > atOnce, victims[:min(len(victims), atOnce)]
	victims, refusal := w.endSessions(ctx, victims, out) // of one victim, which must not protect the others
	if w.canKillAtOnce(victims) {
		if victims, err = w.killAtOnce(ctx, victims, out); err != nil {
			return err
		}
	}
	var again recheck
	for i := range victims {
		err := w.killOne(ctx, victims[i:], &again, out)
		if db.Broken(err) {
			return err
		}
		refusal = cmp.Or(refusal, err)
	}
	return refusal
}

func (w *sweeper) canKillAtOnce(victims []*thread) bool {
	if w.session.Server.Flavour != model.FlavourMariaDB || w.ordersKills() {
		return false
	}
	return len(victims) > 1 || slices.ContainsFunc(victims, needsProof)
}

// needsProof reports whether the server itself can check that a statement still runs, just before it closes.
func needsProof(t *thread) bool { return t.ending == whileRunning && t.QueryID.Known && !t.restless }

// recheck is a second reading of the next victims. The server lists all its threads even to find one, so among
// thousands a reading for each KILL takes minutes. One reading therefore serves for as long as it took, which at most
// doubles the age of what is known at a KILL.
type recheck struct {
	*reading
	ids   []uint64
	until time.Time
}

// isStillHit reports whether the first of some victims still does what it was chosen for.
func (w *sweeper) isStillHit(ctx context.Context, victims []*thread, again *recheck) (bool, error) {
	const atOnce, longest = 50, 500 * time.Millisecond
	t := victims[0]
	if !slices.Contains(again.ids, t.ID) || time.Now().After(again.until) {
		ids := make([]uint64, 0, atOnce)
		for _, next := range victims[:min(len(victims), atOnce)] {
			ids = append(ids, next.ID)
		}
		begin := time.Now()
		now, err := w.read(ctx, ids...)
		if err != nil {
			return false, err
		}
		*again = recheck{now, ids, time.Now().Add(min(time.Since(begin), longest))}
	}
	at := slices.IndexFunc(again.threads, func(now thread) bool { return now.ID == t.ID })
	if at < 0 {
		return false, nil
	}
	now := &again.threads[at]
	now.examined = t.examined
	// The policy alone decides on a picked thread, and a restless one has no query ID to compare.
	unchanged := w.picked || t.restless || now.Continues(t.Process)
	if !unchanged || !w.policy.covers(again.reading, now) {
		return false, nil
	}
	_, why := w.policy.decide(again.reading, now)
	return why == none, nil
}

// What has become of a KILL in a block.
const fateMissed, fateHit, fateRefused = '0', '1', '2'

// killAtOnce needs one round trip: one for each KILL would not keep up with a storm on a distant or starved server.
// A single KILL can take seconds, and the list is then outdated. So the server skips what is left after half a second.
// The result is the victims that the server has refused, since only a KILL by itself is told why.
func (w *sweeper) killAtOnce(ctx context.Context, victims []*thread, out *pass) (refused []*thread, err error) {
	var fates string
	began := w.options.Clock()
	err = w.session.Each(ctx, block(victims), 1, func(r db.Row) { fates = strings.Clone(r.Raw(0)) })
	if err != nil && !db.Broken(err) {
		return victims, nil
	}
	for i, t := range victims {
		switch {
		case err != nil:
			w.noteKill(t, statement(t), began, err, out)
		case i >= len(fates):
			out.unfinished = true
		case fates[i] == fateRefused:
			refused = append(refused, t)
		case fates[i] == fateMissed:
			w.noteKill(t, statement(t), began, errMissed, out)
		default:
			w.noteKill(t, statement(t), began, nil, out)
		}
	}
	return refused, err
}

// block returns one statement that kills the victims, and answers with the fate of each. A KILL CONNECTION cannot name
// a query ID, and the server ignores it right after a KILL QUERY. So the block reads the list itself, and has less
// time. It compares the state too, since a write may have begun to commit.
func block(victims []*thread) string {
	var sql strings.Builder
	seconds, running := 0.5, "''"
	if slices.ContainsFunc(victims, needsProof) {
		seconds = 0.1
		running = "(SELECT GROUP_CONCAT(QUERY_ID, '/', CRC32(IFNULL(STATE, ''))) " +
			"FROM information_schema.PROCESSLIST WHERE COMMAND <> 'Sleep')"
	}
	fmt.Fprintf(&sql, "BEGIN NOT ATOMIC DECLARE fate INT; DECLARE fates TEXT DEFAULT ''; "+
		"DECLARE running LONGTEXT DEFAULT %s; DECLARE due DATETIME(6) DEFAULT SYSDATE(6) + INTERVAL %.1f SECOND; "+
		"DECLARE CONTINUE HANDLER FOR %d, %d SET fate = %c; DECLARE CONTINUE HANDLER FOR SQLEXCEPTION SET fate = %c; "+
		"kills: BEGIN ", running, seconds, errNoThread, errNoQuery, fateMissed, fateRefused)
	for _, t := range victims {
		kill := statement(t)
		if needsProof(t) {
			const ifRunning = "IF FIND_IN_SET('%d/%d', running) THEN %s; ELSE SET fate = %c; END IF"
			kill = fmt.Sprintf(ifRunning, t.QueryID.V, crc32.ChecksumIEEE([]byte(t.State)), kill, fateMissed)
		}
		const step = "SET fate = %c; %s; SET fates = CONCAT(fates, fate); IF SYSDATE(6) > due THEN LEAVE kills; END IF; "
		fmt.Fprintf(&sql, step, fateHit, kill)
	}
	return sql.String() + "END kills; SELECT fates; END"
}

// killOne kills the first of some victims. It reads that again, unless the KILL names a query ID, which stands for one
// statement for ever.
func (w *sweeper) killOne(ctx context.Context, victims []*thread, again *recheck, out *pass) error {
	t := victims[0]
	if w.stopped.Load() {
		return nil
	}
	if t.ending != byQuery || !t.QueryID.Known {
		if hit, err := w.isStillHit(ctx, victims, again); !hit {
			return err
		}
	}
	began := w.options.Clock()
	err := w.session.Exec(ctx, statement(t))
	if db.IsServerError(err, errNoThread, errNoQuery) {
		w.noteKill(t, statement(t), began, errMissed, out)
		return nil
	}
	w.noteKill(t, statement(t), began, err, out)
	return err
}

var errMissed = errors.New("the KILL came too late")

// noteKill records a statement that was sent at a time, with its result.
func (w *sweeper) noteKill(t *thread, sql string, at time.Time, result error, out *pass) {
	out.sent = append(out.sent, sql)
	a := cmp.Or(w.attempts[t.ID], &attempt{})
	a.row, a.at, a.err, a.sent = *t.Process, at, nil, append(a.sent, sql)
	switch {
	case errors.Is(result, errMissed):
		a.misses++
	case result != nil:
		a.err = result
	default:
		if a.hits++; a.hits == 1 {
			out.killed++
		}
	}
	w.attempts[t.ID] = a
}

func statement(t *thread) string {
	switch {
	case t.ending != byQuery:
		return fmt.Sprint("KILL CONNECTION ", t.ID)
	case t.QueryID.Known && !t.restless:
		return fmt.Sprint("KILL QUERY ID ", t.QueryID.V)
	}
	return fmt.Sprint("KILL QUERY ", t.ID)
}
