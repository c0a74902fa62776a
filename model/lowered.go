package model

// Limits are the rules that config.toml lowers or silences for a cluster, by ID.
type Limits map[string]Limit

// Limit is the highest level that the findings of a rule may have. LevelOK silences them.
type Limit struct {
	Level  Level
	Reason string
	For    *Limits // further ones, each for one table, account, path or node; may be nil
	Shares *Shares // for the rule running-out; may be nil
}

// Lowering says that a finding has a lower level than its rule gave it.
type Lowering struct {
	From   Level  `json:"from"`
	Reason string `json:"reason"` // from config.toml
}

// Allow reports whether a finding may have a level. Those of linked clusters have no limit: the reason was given for this one.
func (l Limits) Allow(f *Finding, level Level) bool {
	limit, limited := l.of(f)
	return !limited || f.Cluster != "" || level <= limit.Level
}

// of returns the lowest limit that applies to a finding.
func (l Limits) of(f *Finding) (lowest Limit, limited bool) {
	lowest, limited = l[f.Rule]
	if lowest.For == nil {
		return lowest, limited
	}
	bySubject := *lowest.For
	for _, subject := range []string{f.Blame.Node, f.About, f.Blame.Subject} {
		if own, found := bySubject[subject]; found && own.Level <= lowest.Level {
			lowest = own
		}
	}
	return lowest, true
}

// Apply lowers a finding to the limit of its rule. It never raises one.
func (l Limits) Apply(f *Finding) {
	if !l.Allow(f, f.Level) {
		limit, _ := l.of(f)
		f.Lowered = &Lowering{From: f.OwnLevel(), Reason: limit.Reason}
		f.Level = limit.Level
	}
}

// ApplyAll lowers findings in place.
func (l Limits) ApplyAll(findings []Finding) {
	// The report has its own check of IDs, for which a table need not be accepted again.
	tables := Limits{"ids-run-out": {Level: LevelCritical, For: l["running-out"].For}}
	for i := range findings {
		l.Apply(&findings[i])
		tables.Apply(&findings[i])
	}
}

// Silenced reports whether the finding is only listed: it sets no level and takes no headline.
func (f *Finding) Silenced() bool { return f.Lowered != nil && f.Level == LevelOK }

// OwnLevel returns the level that the rule gave the finding. Whatever draws a conclusion from a level asks this.
func (f *Finding) OwnLevel() Level {
	if f.Lowered != nil {
		return f.Lowered.From
	}
	return f.Level
}

// LevelName returns the name of the level, or "silenced".
func (f *Finding) LevelName() string {
	if f.Silenced() {
		return "silenced"
	}
	return f.Level.String()
}

// WhyLowered says what config.toml does to the finding and why, or returns "".
func (f *Finding) WhyLowered() string {
	switch {
	case f.Lowered == nil:
		return ""
	case f.Silenced():
		return "silenced in config.toml, was " + f.Lowered.From.String() + ": " + f.Lowered.Reason
	}
	return "lowered in config.toml from " + f.Lowered.From.String() + ": " + f.Lowered.Reason
}
