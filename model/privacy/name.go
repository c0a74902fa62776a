package privacy

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/binary"
	"strings"

	"github.com/galeratop/galeratop/model"
)

// builtinUsers come with the server, so their names reveal nothing.
var builtinUsers = map[string]bool{
	"": true, model.SystemUser: true, "event_scheduler": true, "unauthenticated user": true, "root": true,
	"mysql": true, "mariadb.sys": true, "mysql.sys": true, "mysql.session": true, "mysql.infoschema": true,
	"mysql.pxc.internal.session": true, "mysql.pxc.sst.user": true, "mysql.pxc.sst.role": true,
}

// localHosts reveal nothing about a client.
var localHosts = map[string]bool{"": true, "localhost": true, "127.0.0.1": true, "::1": true, "%": true}

// User returns the pseudonym of an account, such as user-4k7p2x. Built-in accounts and pseudonyms are returned
// unchanged.
func (r *Redactor) User(name string) string {
	if r.keepsNames {
		return name
	}
	if builtinUsers[name] || r.issued[name] {
		return name
	}
	p, ok := r.users[name]
	if !ok {
		p = r.pseudonym("user", name)
		r.users[name], r.issued[p] = p, true
		if strings.ContainsAny(name, separators) {
			r.multiWordUsers = append(r.multiWordUsers, name)
		}
	}
	return p
}

// LooksLikePseudonym reports whether a name has the form of an account's pseudonym.
func LooksLikePseudonym(name string) bool {
	rest, is := strings.CutPrefix(name, "user-")
	return is && len(rest) == pseudonymLength
}

// Original returns the account that a pseudonym stands for, if it has learned that. Any other name stays as it is.
func (r *Redactor) Original(pseudonym string) string {
	for name, p := range r.users {
		if p == pseudonym {
			return name
		}
	}
	return pseudonym
}

// Host returns the pseudonym of a client host, such as host-9d3m5w, and drops the port. Loopback addresses are kept; a
// client on another node's host gets a pseudonym like any other.
func (r *Redactor) Host(address string) string {
	if r.keepsNames {
		return address
	}
	host := model.WithoutPort(address)
	if localHosts[host] || r.issued[host] {
		return host
	}
	p, ok := r.hosts[host]
	if !ok {
		p = r.pseudonym("host", host)
		r.hosts[host], r.issued[p] = p, true
	}
	return p
}

// alphabet has 28 characters: no look-alikes, and no vowels, so that pseudonyms never spell words.
const alphabet = "23456789bcdfghjkmnpqrstvwxyz"

// Six characters give 481 million pseudonyms; the chance of a collision among 1,000 hosts is one in a thousand.
const pseudonymLength = 6

// pseudonym derives a name with HMAC-SHA-256 keyed by the cluster name, so it is stable across consoles and recordings
// but differs between clusters. "" stays "".
//
// Anyone who knows the cluster name can test a guess: pseudonyms keep names off the screen, but are not encryption.
func (r *Redactor) pseudonym(kind, name string) string {
	if name == "" {
		return ""
	}
	h := hmac.New(sha256.New, []byte("galeratop "+kind+" "+r.key))
	h.Write([]byte(name))
	n := binary.BigEndian.Uint64(h.Sum(nil))
	out := make([]byte, 0, len(kind)+1+pseudonymLength)
	out = append(append(out, kind...), '-')
	for range pseudonymLength {
		out = append(out, alphabet[n%uint64(len(alphabet))])
		n /= uint64(len(alphabet))
	}
	return string(out)
}
