package balancer

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/ask"
	"github.com/galeratop/galeratop/internal/clue"
	"github.com/galeratop/galeratop/internal/server/quote"
	"github.com/galeratop/galeratop/model"
)

// Proxy is a balancer that sees the statements of its clients: ProxySQL.
type Proxy interface {
	Client
	// Sessions lists the clients that have a connection to a server, or wait for one.
	Sessions(ctx context.Context) ([]Session, error)
	// EndUnused ends those of some sessions that are idle for so long, without a transaction, a lock or a
	// temporary table. It may leave some for the next call.
	EndUnused(ctx context.Context, ids []uint64, idleFor time.Duration) (ended []uint64, err error)
	// Digests lists the statements of an account that have ended at least once, the most recent first.
	Digests(ctx context.Context, user string) ([]Digest, error)
	// HasTransactions reports whether an account has sent transactions, and each stays in its hostgroup.
	HasTransactions(ctx context.Context, user string) (bool, error)
	// CheckRules returns why no rule may be added now.
	CheckRules(ctx context.Context) error
	// AddRule does nothing if the rule is there already, but turns a diversion into a refusal, or back.
	AddRule(ctx context.Context, rule *Rule) error
	// RemoveRule leaves other people's pending edits pending.
	RemoveRule(ctx context.Context, rule clue.QueryRule) error
	// Hits counts the statements that a rule has matched since the rules were loaded. It is unknown if the rule is gone.
	Hits(ctx context.Context, rule clue.QueryRule) (model.Num, error)
}

// Proxies returns the ProxySQLs among some balancers.
func Proxies(all []Client) (proxies []Proxy) {
	for _, c := range all {
		if p, is := c.(Proxy); is {
			proxies = append(proxies, p)
		}
	}
	return proxies
}

// Digest is ProxySQL's name for all calls of one statement.
type Digest struct {
	ID, Text string
	// Cut is true if it stands for all statements that begin with Text.
	Cut      bool
	Quickest time.Duration
	Ended    int64 // counts the copies that have ended, except the diverted ones
}

// Rule refuses, diverts or delays some digests of one account.
type Rule struct {
	clue.QueryRule
	Digests []string
	Delay   time.Duration // 0: it refuses or diverts them
}

const (
	commentStart = "galeratop rule by "
	loadRules    = "LOAD MYSQL QUERY RULES TO RUNTIME"
	// emptyHostgroup has no servers, so a statement that is sent there times out.
	emptyHostgroup = 999001148
)

var (
	ownRules    = "runtime_mysql_query_rules WHERE comment LIKE " + quote.SQLite(commentStart+"%")
	ruleComment = regexp.MustCompile(`^` + commentStart + `(.+) until (\S+)$`)
	digestID    = regexp.MustCompile(`^0x[0-9A-F]{16}$`)
)

func commentOf(rule clue.QueryRule) string {
	return quote.SQLite(commentStart + rule.By + " until " + rule.Until.UTC().Format(time.RFC3339))
}

func (s *proxySetup) addOwnRule(r ask.Row) {
	parts := ruleComment.FindStringSubmatch(r.Text(0, maxReason))
	if parts == nil {
		return
	}
	until, err := time.Parse(time.RFC3339, parts[2])
	if err != nil {
		return
	}
	rule := clue.QueryRule{By: parts[1], Until: until, User: r.Word(1, maxName)}
	rule.Digest, rule.Delays = r.Word(2, maxName), r.Num(3).V > 0
	rule.Diverts = r.Num(4).V == emptyHostgroup
	switch at := slices.IndexFunc(s.rules, rule.Same); {
	case at < 0:
		s.rules = append(s.rules, rule)
	case s.rules[at].Digest == "": // that row only refuses what the others have marked
		s.rules[at] = rule
	}
}

// readRuleTexts adds the statement of each rule. That is not essential, so only a broken connection is an error.
func (p *proxySQL) readRuleTexts(ctx context.Context, rules []clue.QueryRule) error {
	for i := range rules {
		rule := &rules[i]
		sql := "SELECT DISTINCT digest_text FROM stats_mysql_query_digest WHERE digest = " + quote.SQLite(rule.Digest)
		if err := p.each(ctx, sql, 1, func(r ask.Row) { rule.Text = r.Text(0, ask.QueryLimit) }); ask.Broken(err) {
			return err
		}
	}
	return nil
}

// Statements returns what adds the rule. Each row gets an ID below all others, since ProxySQL tries the rules in that
// order. A delay does not end the matching, so the statement is routed as before.
//
// A refusal takes two steps. An error_msg that meets the execution of a prepared statement makes ProxySQL free its
// packet twice, and crash (seen on 2.7.1). ProxySQL rewrites only what comes as text, so the digest gets a mark, and
// the mark gets the error. What was prepared before has no mark, and runs.
//
// No rule can ask whether its client has a transaction. But a transaction stays in its hostgroup, so a diversion to an
// empty one holds back only the copies outside transactions.
func (r *Rule) Statements() (all []string) {
	const (
		sql = "INSERT INTO mysql_query_rules (rule_id, active, username, comment, %s) " +
			"SELECT MIN(IFNULL(MIN(rule_id), 0), -1000) - 1, 1, %s, %s, %s FROM mysql_query_rules"
		message = "galeratop refuses this statement for now: it overloads the database"
		mark    = "galeratop_refuses "
	)
	insert := func(columns, values string) {
		all = append(all, fmt.Sprintf(sql, columns, quote.SQLite(r.User), commentOf(r.QueryRule), values))
	}
	if r.Delay == 0 && !r.Diverts { // each later row gets a lower ID, so this one runs after those that mark
		insert("match_pattern, error_msg, apply", quote.SQLite("^"+mark)+", "+quote.SQLite(message)+", 1")
	}
	for _, digest := range r.Digests {
		switch {
		case r.Diverts:
			insert("digest, destination_hostgroup, apply", fmt.Sprintf("%s, %d, 1", quote.SQLite(digest), emptyHostgroup))
		case r.Delay > 0:
			insert("digest, delay", fmt.Sprintf("%s, %d", quote.SQLite(digest), r.Delay.Milliseconds()))
		default:
			insert("digest, match_pattern, replace_pattern", quote.SQLite(digest)+", '^', "+quote.SQLite(mark))
		}
	}
	return append(all, loadRules)
}

// Removal returns what removes a rule, if nobody has pending edits.
func Removal(rule clue.QueryRule) []string {
	return []string{deleteRule(rule), loadRules}
}

func deleteRule(rule clue.QueryRule) string {
	return "DELETE FROM mysql_query_rules WHERE comment = " + commentOf(rule)
}

// Digests implements Proxy.
func (p *proxySQL) Digests(ctx context.Context, user string) (all []Digest, err error) {
	sql := fmt.Sprintf("SELECT digest, digest_text, MIN(min_time), "+
		"SUM(CASE hostgroup WHEN %d THEN 0 ELSE count_star END) "+
		"FROM stats_mysql_query_digest WHERE username = %s GROUP BY digest ORDER BY MAX(last_seen) DESC LIMIT 5000",
		emptyHostgroup, quote.SQLite(user))
	err = p.withSetup(ctx, func() error {
		all = nil
		return p.each(ctx, sql, 4, func(r ask.Row) {
			if digestID.MatchString(r.Raw(0)) {
				cut := len(r.Raw(1)) >= p.setup.digestLength
				all = append(all, Digest{r.Text(0, 20), r.Text(1, 0), cut, r.Duration(2, time.Microsecond), r.Num(3).V})
			}
		})
	})
	return all, err
}

// HasTransactions implements Proxy.
func (p *proxySQL) HasTransactions(ctx context.Context, user string) (has bool, err error) {
	sql := "SELECT 1 FROM runtime_mysql_users JOIN stats_mysql_query_digest USING (username) " +
		"WHERE transaction_persistent = 1 AND username = " + quote.SQLite(user) + " AND (digest_text LIKE 'BEGIN%' " +
		"OR digest_text LIKE 'START TRANSACTION%' OR digest_text LIKE 'COMMIT%') LIMIT 1"
	err = p.withSession(ctx, func() error { return p.each(ctx, sql, 1, func(ask.Row) { has = true }) })
	return has, err
}

// ErrPendingEdits means that loading the query rules would also apply what somebody else has changed.
var ErrPendingEdits = refusal("mysql_query_rules has edits that are not loaded, and a new rule would load them too")

// CheckRules implements Proxy.
func (p *proxySQL) CheckRules(ctx context.Context) error {
	return p.withSetup(ctx, func() error { return p.checkRules(ctx) })
}

func (p *proxySQL) checkRules(ctx context.Context) error {
	switch {
	case p.setup.readOnly != "":
		return &Error{Kind: model.FailAccess, Text: p.setup.readOnly}
	case !p.setup.digests:
		return refusal("mysql-query_digests is off, so a rule for one digest would match every statement")
	}
	pending, err := p.hasPendingRules(ctx)
	if pending {
		return ErrPendingEdits
	}
	return err
}

// hasPendingRules compares the two tables that the rules are loaded from with those at runtime.
func (p *proxySQL) hasPendingRules(ctx context.Context) (pending bool, err error) {
	edited, err := p.readRules(ctx, "mysql_query_rules")
	if err != nil {
		return false, err
	}
	running, err := p.readRules(ctx, "runtime_mysql_query_rules")
	if err != nil {
		return false, err
	}
	const only = "SELECT 1 FROM (SELECT * FROM %s EXCEPT SELECT * FROM %s)"
	const routes, runningRoutes = "mysql_query_rules_fast_routing", "runtime_mysql_query_rules_fast_routing"
	differences := fmt.Sprintf(only, routes, runningRoutes) + " UNION " + fmt.Sprintf(only, runningRoutes, routes)
	err = p.each(ctx, differences, 1, func(ask.Row) { pending = true })
	return err == nil && (pending || !slices.Equal(edited, running)), err
}

// readRules returns a line for each active rule. ProxySQL spells digests and modifiers anew when it loads them.
func (p *proxySQL) readRules(ctx context.Context, table string) (lines []string, err error) {
	sql := "SELECT digest, re_modifiers, * FROM " + table + " WHERE active = 1 ORDER BY rule_id"
	const added = 2 // columns before those of the table
	const digestColumn, modifiersColumn = added + 8, added + 12
	err = p.session.Rows(ctx, sql, maxProxyRows, func(r ask.Row) {
		digest, _ := strconv.ParseUint(r.Raw(0), 0, 64)
		modifiers := strings.ToUpper(r.Raw(1))
		caseless, global := strings.Contains(modifiers, "CASELESS"), strings.Contains(modifiers, "GLOBAL")
		fields := []string{fmt.Sprint(digest, caseless, global)}
		for i := added; i < len(r); i++ {
			if i != digestColumn && i != modifiersColumn {
				fields = append(fields, r.Raw(i))
			}
		}
		lines = append(lines, strings.Join(fields, "\x00"))
	})
	return lines, err
}

// editRules runs work while no other galeratop loads anything. What is begun is finished, even if the context ends.
func (p *proxySQL) editRules(ctx context.Context, work func(context.Context) error) error {
	return p.withSession(ctx, func() (err error) {
		p.setup = nil
		if err := p.refreshSetup(ctx, time.Now()); err != nil {
			return err
		}
		if err := p.lock(ctx); err != nil {
			return err
		}
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), loadTimeout)
		defer cancel()
		err = work(ctx)
		p.setup = nil
		return cmp.Or(err, p.session.Exec(ctx, "DROP TABLE IF EXISTS "+lockTable))
	})
}

// AddRule implements Proxy.
func (p *proxySQL) AddRule(ctx context.Context, rule *Rule) error {
	return p.editRules(ctx, func(ctx context.Context) error {
		statements := rule.Statements()
		if at := slices.IndexFunc(p.setup.rules, rule.Same); at >= 0 {
			if p.setup.rules[at].Diverts == rule.Diverts {
				return nil // a peer of its ProxySQL Cluster has passed it on
			}
			statements = slices.Insert(statements, 0, deleteRule(rule.QueryRule))
		}
		if err := p.checkRules(ctx); err != nil {
			return err
		}
		err := p.execAll(ctx, statements...)
		if err != nil { // or the next person who loads the rules would apply a part of it
			_ = p.session.Exec(ctx, deleteRule(rule.QueryRule))
		}
		return err
	})
}

// RemoveRule implements Proxy.
func (p *proxySQL) RemoveRule(ctx context.Context, rule clue.QueryRule) error {
	return p.editRules(ctx, func(ctx context.Context) error {
		if !slices.ContainsFunc(p.setup.rules, rule.Same) {
			return p.session.Exec(ctx, deleteRule(rule))
		}
		pending, err := p.hasPendingRules(ctx)
		switch {
		case err != nil:
			return err
		case pending:
			return p.removeBesideEdits(ctx, rule)
		}
		return p.execAll(ctx, Removal(rule)...)
	})
}

// removeBesideEdits puts the edited tables aside, loads what runs now without the rule, and puts them back.
func (p *proxySQL) removeBesideEdits(ctx context.Context, rule clue.QueryRule) error {
	var useRuntime, restore []string
	keep := make([]string, 0, 2)
	for _, table := range []string{"mysql_query_rules", "mysql_query_rules_fast_routing"} {
		kept := "galeratop_edited_" + strings.TrimPrefix(table, "mysql_")
		keep = append(keep, "CREATE TABLE "+kept+" AS SELECT * FROM "+table)
		useRuntime = append(useRuntime, "DELETE FROM "+table, "INSERT INTO "+table+" SELECT * FROM runtime_"+table)
		restore = append(restore, "DELETE FROM "+table, "INSERT INTO "+table+" SELECT * FROM "+kept, "DROP TABLE "+kept)
	}
	if err := p.execAll(ctx, keep...); err != nil {
		return err
	}
	err := p.execAll(ctx, append(useRuntime, Removal(rule)...)...)
	return cmp.Or(err, p.execAll(ctx, append(restore, deleteRule(rule))...))
}

// Hits implements Proxy. The rows that only mark a statement would count it twice.
func (p *proxySQL) Hits(ctx context.Context, rule clue.QueryRule) (hits model.Num, err error) {
	sql := "SELECT SUM(hits) FROM stats_mysql_query_rules JOIN runtime_mysql_query_rules USING (rule_id) " +
		"WHERE replace_pattern IS NULL AND comment = " + commentOf(rule)
	err = p.withSession(ctx, func() error { return p.each(ctx, sql, 1, func(r ask.Row) { hits = r.Num(0) }) })
	return hits, err
}
