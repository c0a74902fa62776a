package ddl

import "strings"

// ObjectType is the word for something that holds no rows.
type ObjectType string

// The types of objects.
const (
	AView      ObjectType = "view"
	ATrigger   ObjectType = "trigger"
	AProcedure ObjectType = "procedure"
	AFunction  ObjectType = "function"
	AnEvent    ObjectType = "event"
	ASequence  ObjectType = "sequence"
	AUser      ObjectType = "user"
	ARole      ObjectType = "role"
)

// Object is what a statement says about something that holds no rows.
type Object struct {
	Type    ObjectType
	Names   []Name
	Definer *Login // nil if it names none, or CURRENT_USER

	Fires    []Kind // a trigger: on which writes
	Body     string // a trigger or a function; "" if it is not clear where it begins
	Declared bool   // a function: it says that it is DETERMINISTIC, or writes nothing
	Cached   bool   // a sequence: each node would keep the same values for itself
	Unsteady bool   // an event: its schedule is computed, or has an end that may be past
}

// Login is an account.
type Login struct{ User, Host string }

func (p *parser) login() Login {
	p.require(!p.at("current_role"))
	l := Login{User: p.value(), Host: "%"}
	if p.accept("@") {
		host := p.next()
		for next := p.peek(0); !p.done() && next.start == host.end && !next.is(","); next = p.peek(0) {
			host.text, host.end = host.text+p.next().text, next.end // 10.0.0.1 is several tokens
		}
		l.Host = strings.ToLower(host.text)
	}
	return l
}

// object reads the head of a statement about something that holds no rows.
func (p *parser) object(s *Statement) {
	o := &Object{}
	p.accept("algorithm = undefined", "algorithm = merge", "algorithm = temptable")
	if p.accept("definer =") && !p.accept("current_user ( )", "current_user") {
		o.Definer = new(p.login())
	}
	p.accept("sql security definer", "sql security invoker", "aggregate")
	o.Type = ObjectType(p.expect("view", "trigger", "procedure", "function", "event", "sequence", "user", "role"))
	s.Object, s.IfExists = o, p.accept("if exists", "if not exists")
	if o.Type == AUser || o.Type == ARole {
		s.Kind = Account
		p.until()
		return
	}
	p.require(!s.Temporary)
	o.Names = list(p, p.table)
	switch o.Type {
	case AView:
		s.Kind, s.Tables = View, o.Names
		if s.Verb != Drop {
			p.until("as")
			p.expect("as")
			p.query(s)
		}
	case ASequence:
		s.Kind, o.Cached = Sequence, s.Verb != Drop && p.sequenceOptions()
	case ATrigger:
		p.trigger(s)
	default:
		p.routine(s)
	}
	p.until()
}

// sequenceOptions reports whether values are cached, which is the default. INCREMENT 0 gives each node its own values.
func (p *parser) sequenceOptions() (cached bool) {
	cached, spread := true, false
	for !p.done() {
		switch {
		case p.accept("nocache"):
			cached = false
		case p.accept("cache =", "cache"):
			cached = p.number() != 0
		case p.accept("increment by", "increment =", "increment"):
			p.accept("-")
			spread = p.number() == 0
		case p.accept("start with", "start =", "start", "restart with", "minvalue =", "minvalue", "maxvalue =", "maxvalue"):
			p.accept("-")
			p.next(numberToken)
		default:
			p.expect("no minvalue", "nominvalue", "no maxvalue", "nomaxvalue", "cycle", "nocycle", "restart",
				"engine = innodb", "engine innodb")
		}
	}
	return cached && !spread
}

func (p *parser) trigger(s *Statement) {
	s.Kind, p.schema = Trigger, s.Object.Names[0].Schema
	if s.Verb == Drop {
		return
	}
	p.expect("before", "after")
	s.Object.Fires = []Kind{p.event()}
	for p.server.since(120000, never) && p.accept("or") {
		s.Object.Fires = append(s.Object.Fires, p.event())
	}
	p.expect("on")
	s.Tables = []Name{p.table()}
	p.expect("for each row")
	p.require(!p.at("follows", "precedes"))
	s.Object.Body = p.source(p.body())
}

func (p *parser) event() Kind { return Kind(p.expect("insert", "update", "delete")) }

func (p *parser) routine(s *Statement) {
	s.Kind = Routine
	if s.Verb == Drop {
		return
	}
	head := expressionOf(p.until("do", "begin", "return"))
	says := func(words string) bool { return strings.Contains(" "+head.String()+" ", " "+words+" ") }
	s.Object.Declared = says("no sql") || says("reads sql data") || (says("deterministic") && !says("not deterministic"))
	s.Object.Unsteady = says("at") || says("ends") || says("@") || strings.Count(head.String(), "(") > strings.Count(head.String(), "now (")
	p.require(!says("soname") && !says("rename to"))
	if body := p.body(); !says("then") && !says("while") && !says("loop") && !says("repeat") { // or it has begun earlier
		s.Object.Body = p.source(body)
	}
}

// body reads the rest. Only a body that ends in END, or END and a word, has semicolons of its own.
func (p *parser) body() []token {
	rest, n := p.tokens, len(p.tokens)
	if n > 1 && (p.peek(n-1).is("end") || p.peek(n-2).is("end")) {
		p.tokens, p.skipped = nil, true
		return rest
	}
	return p.until()
}
