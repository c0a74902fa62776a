package balancer

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"time"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model"
)

// Proxy is a balancer that sees the statements of its clients: ProxySQL.
type Proxy interface {
	Client
	// Sessions lists the clients that have a connection to a server, or wait for one.
	Sessions(ctx context.Context) ([]Session, error)
	// EndUnused ends those of some sessions that are idle for so long, without a table lock, GET_LOCK or a
	// temporary table. The caller must know from the server that they have changed nothing. It may leave some
	// for the next call.
	EndUnused(ctx context.Context, ids []uint64, idleFor time.Duration) (ended []uint64, err error)
	// Digests lists the statements of an account that have ended at least once, the most recent first. ProxySQL copies
	// all digests for each call, and nobody else can use its admin port meanwhile.
	Digests(ctx context.Context, user string) ([]Digest, error)
	// CheckRules returns what a rule depends on, and why none may be added now.
	CheckRules(ctx context.Context) (RuleFacts, error)
	// AddRule adds only what is missing, so it can be repeated after an error.
	AddRule(ctx context.Context, rule Rule) error
	// RemoveRule takes back all that a rule has changed, and leaves other people's pending edits pending. It can be
	// repeated after an error, by any galeratop. For the zero rule, it only puts back the edits that were set aside.
	RemoveRule(ctx context.Context, rule model.QueryRule) error
	// Hits counts the statements that a rule has matched since the rules were loaded. It is unknown if the rule is gone.
	Hits(ctx context.Context, rule model.QueryRule) (model.Num, error)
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
}

// Rule diverts some digests of one account. Earlier releases also made rules that roll back; those are only
// read and removed.
type Rule struct {
	model.QueryRule
	Digests []string
}

// RuleFacts are the settings of a ProxySQL that a rule depends on.
type RuleFacts struct {
	// Wait is how long a client waits for a connection while no rule shortens that.
	Wait time.Duration
	// NotPersistent are the accounts without transaction_persistent, whose transactions a rule could tear apart.
	NotPersistent []string
}

// CheckPersistence returns why a rule could fail a statement inside a transaction. Its short wait is that of all
// accounts.
func (f RuleFacts) CheckPersistence() error {
	if len(f.NotPersistent) == 0 {
		return nil
	}
	return refusal("the account " + f.NotPersistent[0] + " has transaction_persistent=0")
}

// ShortWait is how long any client waits for a connection during a diversion. With the default of 10 s, the diverted
// requests would occupy all workers of the application.
const ShortWait = 500 * time.Millisecond

const (
	commentStart = "galeratop rule by "
	waitVariable = "mysql-connect_timeout_server_max"
	// emptyHostgroup has no servers, so a statement that is sent there times out.
	emptyHostgroup = 999001148
)

var (
	ownRules    = "runtime_mysql_query_rules WHERE comment LIKE " + quote.SQLite(commentStart+"%")
	ruleComment = regexp.MustCompile(`^` + commentStart + `(.+?) until (\S+Z)(?:, wait (\d+))?(?:: (.*))?$`)
	digestID    = regexp.MustCompile(`^0x[0-9A-F]{16}$`)
)

// nameOf is how the comments of a rule's rows begin.
func nameOf(rule model.QueryRule) string {
	return commentStart + rule.By + " until " + rule.Until.UTC().Format(time.RFC3339)
}

func rowsOf(rule model.QueryRule) string { return "comment LIKE " + quote.SQLite(nameOf(rule)+"%") }

// commentOf has all that a console on another machine needs to name the rule, and to take it back.
func commentOf(rule model.QueryRule) string {
	const textLength = 200
	comment := nameOf(rule)
	if rule.Wait > 0 {
		comment += fmt.Sprint(", wait ", rule.Wait.Milliseconds())
	}
	if rule.Text != "" {
		comment += ": " + model.Printable(rule.Text, textLength)
	}
	return quote.SQLite(comment)
}

func (s *proxySetup) addOwnRule(r db.Row) {
	parts := ruleComment.FindStringSubmatch(r.Text(0, db.QueryLimit))
	if parts == nil || r.Raw(2) == "" {
		return
	}
	until, err := time.Parse(time.RFC3339, parts[2])
	if err != nil {
		return
	}
	rule := model.QueryRule{
		By: parts[1], Until: until, Wait: time.Duration(model.ParseNum(parts[3]).V) * time.Millisecond, Text: parts[4],
		User: r.Word(1, maxName), Digest: r.Word(2, maxName), Diverts: r.Num(3).V == emptyHostgroup,
	}
	if !slices.ContainsFunc(s.rules, rule.Same) {
		s.rules = append(s.rules, rule)
	}
}

// inserts returns the rows of a rule. Each gets an ID below all others, since ProxySQL tries the rules in that order.
//
// No rule can ask whether its client has a transaction. But a transaction stays in its hostgroup, so a diversion to an
// empty one holds back only the copies outside transactions.
func (r Rule) inserts() (all []string) {
	const sql = "INSERT INTO mysql_query_rules (rule_id, active, username, comment, %s) " +
		"SELECT MIN(IFNULL(MIN(rule_id), 0), -1000) - 1, 1, %s, %s, %s FROM mysql_query_rules"
	insert := func(columns, values string) {
		all = append(all, fmt.Sprintf(sql, columns, quote.SQLite(r.User), commentOf(r.QueryRule), values))
	}
	// ProxySQL skips fast routing if the last rule that it has examined has apply=1, matched or not. This row does
	// nothing but come after ours.
	insert("apply", "0")
	for _, digest := range r.Digests {
		insert("digest, destination_hostgroup, apply", fmt.Sprintf("%s, %d, 1", quote.SQLite(digest), emptyHostgroup))
	}
	return append(all, queryRules.load)
}

// Statements returns what a person runs to add the rule.
func (r Rule) Statements() []string {
	if r.Wait == 0 {
		return r.inserts()
	}
	return append(r.inserts(), changeWait(r.Wait, ShortWait), variables.load)
}

// Removal returns what a person runs to remove a rule.
func Removal(rule model.QueryRule) []string {
	rows := []string{deleteRule(rule), queryRules.load}
	if rule.Wait == 0 {
		return rows
	}
	return append([]string{changeWait(ShortWait, rule.Wait), variables.load}, rows...)
}

func deleteRule(rule model.QueryRule) string {
	return "DELETE FROM mysql_query_rules WHERE " + rowsOf(rule)
}

// changeWait leaves a value alone that somebody else has set meanwhile.
func changeWait(from, to time.Duration) string {
	const sql = "UPDATE global_variables SET variable_value = %d WHERE variable_name = %s AND variable_value = %d"
	return fmt.Sprintf(sql, to.Milliseconds(), quote.SQLite(waitVariable), from.Milliseconds())
}

// usualWait returns the wait that the site has set.
func (s *proxySetup) usualWait() time.Duration {
	if at := slices.IndexFunc(s.rules, shortensWait); at >= 0 && s.wait == ShortWait {
		return s.rules[at].Wait
	}
	return s.wait
}

func shortensWait(r model.QueryRule) bool { return r.Wait > 0 }

// ErrDigestsAbort is for the releases that lose a digest's text during one reading, and abort at the next, which may
// be that of the site's monitoring (ProxySQL issue 4399).
var ErrDigestsAbort = refusal("reading the digests can abort ProxySQL 2.5.2 to 2.5.5")

// Digests implements Proxy.
func (p *proxySQL) Digests(ctx context.Context, user string) (all []Digest, err error) {
	sql := "SELECT digest, digest_text, MIN(min_time) FROM stats_mysql_query_digest WHERE username = " +
		quote.SQLite(user) + " GROUP BY digest ORDER BY MAX(last_seen) DESC LIMIT 5000"
	err = p.withSetup(ctx, func() error {
		if p.setup.release >= 20502 && p.setup.release <= 20505 {
			return ErrDigestsAbort
		}
		all = nil
		return p.each(ctx, sql, 3, func(r db.Row) {
			if digestID.MatchString(r.Raw(0)) {
				cut := len(r.Raw(1)) >= p.setup.digestLength
				all = append(all, Digest{r.Text(0, 20), r.Text(1, 0), cut, r.Duration(2, time.Microsecond)})
			}
		})
	})
	return all, err
}

// ErrPendingEdits means that loading the query rules would also apply what somebody else has changed.
var ErrPendingEdits = refusal("mysql_query_rules has edits that are not loaded, and a new rule would load them too")

// CheckRules implements Proxy.
func (p *proxySQL) CheckRules(ctx context.Context) (facts RuleFacts, err error) {
	err = p.withSetup(ctx, func() error {
		facts, err = p.checkRules(ctx)
		return err
	})
	return facts, err
}

func (p *proxySQL) checkRules(ctx context.Context) (RuleFacts, error) {
	const sql = "SELECT DISTINCT username FROM runtime_mysql_users WHERE transaction_persistent = 0"
	facts := RuleFacts{Wait: p.setup.usualWait()}
	note := func(r db.Row) { facts.NotPersistent = append(facts.NotPersistent, r.Word(0, maxName)) }
	if err := p.each(ctx, sql, 1, note); err != nil {
		return facts, err
	}
	switch pending, err := p.hasPendingRules(ctx); {
	case err != nil:
		return facts, err
	case !p.setup.digests:
		return facts, refusal("mysql-query_digests is off, so a rule for one digest would match every statement")
	case pending:
		return facts, ErrPendingEdits
	case p.setup.readOnly != "":
		return facts, &Error{Kind: model.FailAccess, Text: p.setup.readOnly}
	}
	return facts, nil
}

// AddRule implements Proxy. The rows come first, since their comment is the way back for the wait.
func (p *proxySQL) AddRule(ctx context.Context, rule Rule) error {
	return p.edit(ctx, func(ctx context.Context) error {
		// A short wait that no rule explains may have come from a peer of a ProxySQL Cluster, ahead of its rule.
		if usual := p.setup.usualWait(); usual > ShortWait {
			rule.Wait = usual
		}
		if !slices.ContainsFunc(p.setup.rules, rule.Same) {
			if err := p.insertRule(ctx, rule); err != nil {
				return err
			}
		}
		if rule.Wait == 0 || p.setup.wait <= ShortWait {
			return nil
		}
		return p.loadAlone(ctx, variables, changeWait(p.setup.wait, ShortWait))
	})
}

func (p *proxySQL) insertRule(ctx context.Context, rule Rule) error {
	if err := p.session.Exec(ctx, deleteRule(rule.QueryRule)); err != nil { // what an earlier try has left
		return err
	}
	facts, err := p.checkRules(ctx)
	if err := cmp.Or(err, facts.CheckPersistence()); err != nil {
		return err
	}
	err = p.execAll(ctx, rule.inserts()...)
	if err != nil { // or the next person who loads the rules would apply a part of it
		_ = p.session.Exec(ctx, deleteRule(rule.QueryRule))
	}
	return err
}

// RemoveRule implements Proxy. The rows go last, so that any console finds the rule until all is back.
func (p *proxySQL) RemoveRule(ctx context.Context, rule model.QueryRule) error {
	return p.edit(ctx, func(ctx context.Context) error {
		at := slices.IndexFunc(p.setup.rules, rule.Same)
		if at >= 0 {
			rule = p.setup.rules[at]
		}
		if err := p.restoreWait(ctx, rule); err != nil {
			return err
		}
		if at < 0 {
			return p.session.Exec(ctx, deleteRule(rule))
		}
		return p.loadAlone(ctx, queryRules, deleteRule(rule))
	})
}

// restoreWait leaves that to the last of several diversions.
func (p *proxySQL) restoreWait(ctx context.Context, rule model.QueryRule) error {
	needsIt := func(other model.QueryRule) bool { return shortensWait(other) && !other.Same(rule) }
	if !shortensWait(rule) || slices.ContainsFunc(p.setup.rules, needsIt) {
		return nil
	}
	if p.setup.wait != ShortWait { // the short wait may have been set, and not loaded
		return p.session.Exec(ctx, changeWait(ShortWait, rule.Wait))
	}
	return p.loadAlone(ctx, variables, changeWait(ShortWait, rule.Wait))
}

// Hits implements Proxy.
func (p *proxySQL) Hits(ctx context.Context, rule model.QueryRule) (hits model.Num, err error) {
	sql := "SELECT SUM(hits) FROM stats_mysql_query_rules JOIN runtime_mysql_query_rules USING (rule_id) " +
		"WHERE apply = 1 AND " + rowsOf(rule)
	err = p.withSession(ctx, func() error { return p.each(ctx, sql, 1, func(r db.Row) { hits = r.Num(0) }) })
	return hits, err
}
