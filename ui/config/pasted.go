package config

import (
	"cmp"
	"errors"
	"net/url"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// No error of this file quotes its input: in a malformed URL, any part may be the password.

// pasted is what an argument, a host option or a seed says: an address, a list, a URL or a Go DSN.
type pasted struct {
	addresses []address
	options   map[string]string // account and TLS, by the names of the option files
}

var (
	urlScheme = regexp.MustCompile(`^([A-Za-z][A-Za-z0-9+:_-]*)://`)
	// The schemes of the clients and connectors, with a driver (mysql+pymysql) or a mode (jdbc:mariadb:sequential).
	sqlScheme = regexp.MustCompile(`^(jdbc:|r2dbc:)?(mysql2?|mariadb)(\+[a-z]+|:[a-z]+)?$`)
	// [user[:password]@][network(address)][/database][?parameters], as go-sql-driver/mysql reads it.
	goDSN     = regexp.MustCompile(`^(?:(.*)@)?(?:tcp[46]?|unix)\(([^()]*)\)(?:/[^?@]*)?(?:\?(.*))?$`)
	localDSN  = regexp.MustCompile(`^(.*)@()/[^?@/]*(?:\?([^@]*))?$`)
	parameter = regexp.MustCompile(`[?;][\w.-]+=`)
	// USER:PASSWORD@, or a parameter.
	credential = regexp.MustCompile(`(?is):.*@|(pass|pwd)\w*=`)

	errAmbiguousURL = errors.New("cannot tell where the password in the address ends: percent-encode it, or leave it out and use -p")
)

// MayHoldPassword reports whether a text looks like a URL or DSN with a password, well-formed or not.
func MayHoldPassword(text string) bool { return credential.MatchString(text) }

// parsePasted reads addresses in all the forms that docs/configure.md lists.
func parsePasted(raw string) (*pasted, error) {
	p := &pasted{options: map[string]string{}}
	if filepath.IsAbs(raw) {
		p.addresses = []address{{socket: raw}}
		return p, nil
	}
	text := strings.TrimFunc(raw, isSpace)
	m := urlScheme.FindStringSubmatch(text)
	if m == nil {
		return p, p.readPlain(text)
	}
	scheme, rest := strings.ToLower(m[1]), text[len(m[0]):]
	switch {
	case scheme == "gcomm":
		return p, p.readGroup(rest)
	case sqlScheme.MatchString(scheme):
		return p, p.readURL(rest)
	}
	return nil, errors.New("an address cannot be a URL of this kind: use mysql://, mariadb://, jdbc:mariadb:// or gcomm://")
}

// readPlain reads a list or a Go DSN, which has no escapes.
func (p *pasted) readPlain(text string) error {
	for _, form := range []*regexp.Regexp{goDSN, localDSN} {
		if m := form.FindStringSubmatch(text); m != nil {
			p.readAccount(m[1], func(s string) string { return s })
			return cmp.Or(p.readList(cmp.Or(m[2], "127.0.0.1")), p.readParameters(m[3]))
		}
	}
	if strings.Contains(text, "@") {
		return errors.New("an address with @ must be mysql://USER:PASSWORD@HOST:PORT or USER:PASSWORD@tcp(HOST:PORT)/; or use -u and -p")
	}
	return p.readList(text)
}

// readGroup reads a wsrep_cluster_address. Its ports and parameters are the group's, and say nothing about SQL.
func (p *pasted) readGroup(text string) error {
	if strings.Contains(text, "@") {
		return errors.New("a gcomm:// address takes no account: use -u and -p")
	}
	list, _, _ := strings.Cut(text, "?")
	err := p.readList(strings.TrimSuffix(list, "/"))
	for i := range p.addresses {
		p.addresses[i].port = 0
	}
	return err
}

// readURL reads what follows the scheme. net/url knows no lists of hosts, and refuses the unescaped passwords that
// people paste.
func (p *pasted) readURL(text string) error {
	query := ""
	if at := parameter.FindStringIndex(text); at != nil {
		text, query = text[:at[0]], text[at[0]+1:]
	}
	if strings.Contains(text, "://") {
		return errors.New("an address holds several URLs: give each on its own, or list the hosts in one: mysql://a,b")
	}
	if at := strings.LastIndexByte(text, '@'); at >= 0 {
		p.readAccount(text[:at], percentDecode)
		text = text[at+1:]
	}
	list, _, _ := strings.Cut(strings.TrimSuffix(text, "?"), "/")
	if m := goDSN.FindStringSubmatch(text); m != nil {
		list = m[2]
	}
	if err := p.readParameters(query); err != nil {
		return err
	}
	if p.readList(list) != nil {
		return errors.New("the URL has no valid address: write mysql://USER:PASSWORD@HOST:PORT, with IPv6 in brackets")
	}
	return nil
}

func (p *pasted) readAccount(text string, decode func(string) string) {
	user, password, hasPassword := strings.Cut(text, ":")
	if user != "" {
		p.options["user"] = decode(user)
	}
	if hasPassword {
		p.options["password"] = decode(password)
	}
}

// percentDecode leaves a text alone that was evidently not encoded.
func percentDecode(s string) string {
	if decoded, err := url.PathUnescape(s); err == nil {
		return decoded
	}
	return s
}

func (p *pasted) readList(list string) error {
	for item := range strings.SplitSeq(list, ",") {
		item = strings.TrimFunc(item, isSpace)
		if item == "" {
			continue
		}
		a, err := parseAddress(item)
		if err != nil {
			return err
		}
		p.addresses = append(p.addresses, a)
	}
	if len(p.addresses) == 0 {
		return errors.New("an address is empty")
	}
	return nil
}

// urlModes translates the TLS parameters of Go's driver and of the JDBC connectors; keys are as parameterKey makes them.
var urlModes = map[string]string{
	"tls=false": SSLDisabled, "tls=preferred": SSLPreferred, "tls=skipverify": SSLRequired, "tls=true": SSLVerifyIdentity,
	"sslmode=disable": SSLDisabled, "sslmode=disabled": SSLDisabled, "sslmode=preferred": SSLPreferred,
	"sslmode=trust": SSLRequired, "sslmode=required": SSLRequired, "sslmode=verifyca": SSLVerifyCA,
	"sslmode=verifyfull": SSLVerifyIdentity, "sslmode=verifyidentity": SSLVerifyIdentity, "usessl=false": SSLDisabled,
}

var (
	parameterKey = strings.NewReplacer("-", "", "_", "")
	aboutTLS     = regexp.MustCompile(`ssl|tls|cert|truststore|keystore`)
)

// readParameters takes the account and the TLS mode. Other parameters tune some other program, but one about TLS must not
// be dropped silently.
func (p *pasted) readParameters(query string) error {
	for pair := range strings.SplitSeq(query, "&") {
		plain := parameterKey.Replace(strings.ToLower(pair))
		key, _, _ := strings.Cut(plain, "=")
		_, value, _ := strings.Cut(pair, "=")
		switch {
		case key == "user", key == "password":
			p.options[key] = percentDecode(value)
		case strings.Contains(pair, "@"):
			return errAmbiguousURL
		case urlModes[plain] != "":
			p.options["ssl-mode"] = urlModes[plain]
		case aboutTLS.MatchString(key):
			return errors.New("the address has a TLS parameter that galeratop does not know: remove it, and use --ssl-mode and --ssl-ca")
		}
	}
	return nil
}

// joinLists undoes the shell's splitting of "a, b".
func joinLists(words []string) []string {
	var out []string
	for _, word := range words {
		last := len(out) - 1
		if last >= 0 && (strings.HasSuffix(out[last], ",") || strings.HasPrefix(word, ",")) {
			out[last] += word
		} else {
			out = append(out, word)
		}
	}
	return out
}

// onCommandLine is the origin of an option that an argument or --host brings along.
const onCommandLine = "the address"

// readSeeds parses the addresses to start from. The options in them rank just below the source that names the addresses.
func (r *resolver) readSeeds(hosts []string) error {
	if word := r.flags.AfterPassword; word != "" && slices.Contains(hosts, word) {
		if _, err := parsePasted(word); err != nil {
			return SpaceAfterPassword("the word after it is not an address")
		}
	}
	raw, where, source := r.rawSeeds(hosts)
	found := layer{}
	for _, text := range raw {
		p, err := parsePasted(text)
		if err != nil {
			return &Error{Where: where, What: err.Error()}
		}
		r.seeds = append(r.seeds, p.addresses...)
		for name, value := range p.options {
			if earlier, ok := found[name]; ok && earlier.value != value {
				return &Error{Where: where, What: "the addresses differ in their " + name, Hint: "all nodes are reached in the same way"}
			}
			found[name] = setting{value: value, where: cmp.Or(where, onCommandLine), named: true}
		}
	}
	r.inAddress = found
	r.layers = slices.Insert(r.layers, source+1, found)
	r.merged = merge(r.layers...)
	return nil
}

// SpaceAfterPassword is the error for "-p secret". why must not contain the word.
func SpaceAfterPassword(why string) error {
	return &Error{Where: "-p", What: why, Hint: "-p alone asks for the password, and -pPASSWORD takes no space; a host may stand before -p"}
}
