package db

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"database/sql/driver"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

// codeKinds classifies server error codes.
var codeKinds = []struct {
	kind  model.FailureKind
	codes []uint16
}{
	{model.FailAccess, []uint16{1044, 1045, 1130, 1227, 1251, 1524, 1698, 1820, 1862, 3118, 4151}},
	{model.FailFull, []uint16{1040}},
	{model.FailQuota, []uint16{1203, 1226}},
	{model.FailBlocked, []uint16{1129}},
	{model.FailTLS, []uint16{3159, 2026}},
	{model.FailNotReady, []uint16{1047}},
	{model.FailTimeout, []uint16{1969, 3024}},
	{model.FailLost, []uint16{1053, 1152, 1158, 1160, 1927}},
}

// Failure classifies an error and describes it in one line, with the address and a hint.
func Failure(address string, err error, now time.Time) *model.Failure {
	kind := KindOf(err)
	reason := model.Printable(cmp.Or(dialersReason(err), wrongPort(address, kind, err), tlsReason(err), failureText(kind, err)), 300)
	f := &model.Failure{Kind: kind, Reason: reason, Since: now, Mute: isHung(err)}
	_, f.Answered = errors.AsType[*mysql.MySQLError](err)
	if port := forwardedPort(address, err); port != "" && kind == model.FailRefused {
		f.Forwarded, f.Reason = true, "its forwarded port "+port+" is closed: the tunnel has ended, or the server is down"
	}
	f.Text = address + ": " + f.Reason
	return f
}

// forwardedPort returns the port of this machine that was dialled for another address, or "".
func forwardedPort(address string, err error) string {
	op, ok := errors.AsType[*net.OpError](err)
	if !ok {
		return ""
	}
	dialled, ok := op.Addr.(*net.TCPAddr)
	if !ok || !dialled.IP.IsLoopback() || strings.HasSuffix(address, fmt.Sprint(":", dialled.Port)) {
		return ""
	}
	return dialled.String()
}

// dialersReason returns why a dialer that knows more than the network could not connect, or "".
func dialersReason(err error) string {
	if e, ok := errors.AsType[interface {
		error
		Reason() string
	}](err); ok {
		return e.Reason()
	}
	return ""
}

// classifiedError is a dialer's error that knows its kind.
type classifiedError interface {
	error
	FailureKind() model.FailureKind
}

// KindOf classifies a connection or query error.
func KindOf(err error) model.FailureKind {
	if e, ok := errors.AsType[classifiedError](err); ok {
		return e.FailureKind()
	}
	if e, ok := errors.AsType[*mysql.MySQLError](err); ok {
		for _, k := range codeKinds {
			if slices.Contains(k.codes, e.Number) {
				return k.kind
			}
		}
		return model.FailOther
	}
	if errors.Is(err, mysql.ErrUnknownPlugin) || isUnsafeLogin(err) {
		return model.FailAccess
	}
	if _, ok := errors.AsType[*invalidResponseError](err); ok || errors.Is(err, errTooLarge) {
		return model.FailOther
	}
	return networkKind(err)
}

func networkKind(err error) model.FailureKind {
	var (
		dns    *net.DNSError
		auth   x509.UnknownAuthorityError
		name   x509.HostnameError
		cert   *tls.CertificateVerificationError
		rec    tls.RecordHeaderError
		neterr net.Error
	)
	switch {
	case LookupFailed(err):
		return model.FailLookup
	case errors.As(err, &dns):
		return model.FailHost
	case errors.Is(err, mysql.ErrNoTLS), errors.As(err, &auth), errors.As(err, &name), errors.As(err, &cert),
		errors.As(err, &rec), strings.Contains(err.Error(), "tls: "):
		return model.FailTLS
	case errors.Is(err, syscall.ECONNREFUSED), errors.Is(err, syscall.ENOENT):
		return model.FailRefused
	case errors.Is(err, context.DeadlineExceeded), errors.As(err, &neterr) && neterr.Timeout():
		return model.FailTimeout
	case isLost(err):
		return model.FailLost
	}
	return model.FailOther
}

// LookupFailed reports whether the name server was silent or failed, which says nothing about the host.
func LookupFailed(err error) bool {
	dns, ok := errors.AsType[*net.DNSError](err)
	return ok && (dns.IsTimeout || dns.IsTemporary)
}

// lostErrors are the ways in which a closed connection shows.
var lostErrors = []error{
	io.EOF, io.ErrUnexpectedEOF, io.ErrClosedPipe, net.ErrClosed, syscall.ECONNRESET, syscall.EPIPE, driver.ErrBadConn, mysql.ErrInvalidConn,
	mysql.ErrBusyBuffer, // the server's "Connection was killed" arrived together with its previous packet
}

func isLost(err error) bool {
	const loginNotSent = "bad connection" // the driver does not export this error
	return err.Error() == loginNotSent || slices.ContainsFunc(lostErrors, func(lost error) bool { return errors.Is(err, lost) })
}

// isUnsafeLogin reports whether the server asked for a cleartext or weakly hashed password.
func isUnsafeLogin(err error) bool {
	return errors.Is(err, mysql.ErrCleartextPassword) || errors.Is(err, mysql.ErrOldPassword) || errors.Is(err, mysql.ErrNativePassword)
}

// advice says what a kind of failure means and what to do about it.
var advice = map[model.FailureKind]string{
	model.FailRefused: "connection refused: server down, starting or receiving a state transfer, or wrong port",
	model.FailTimeout: "no answer in time: the server may hang, or the network may drop packets",
	model.FailLost:    "connection lost: the server stopped or closed the connection",
	model.FailHost:    "unknown host name",
	model.FailLookup:  "unknown host, because the name server (DNS) of this machine does not answer",
}

// wrongPort explains the failure of a port that is not for SQL, or returns "". The group port sends a greeting of its own
// or, with TLS, waits in silence.
func wrongPort(address string, kind model.FailureKind, err error) string {
	_, speaksSQL := errors.AsType[*mysql.MySQLError](err)
	connected := kind == model.FailOther || kind == model.FailLost || isHung(err)
	garbled := errors.Is(err, mysql.ErrPktSync)
	switch {
	case strings.HasSuffix(address, ":4567") && connected && !speaksSQL:
		return "4567 is Galera's group port: give the SQL port, usually 3306"
	case garbled:
		return "the answer is not in the MySQL protocol: is this the SQL port, and not Galera's group port?"
	}
	return ""
}

// serverHints follow the words of a server.
var serverHints = map[model.FailureKind]string{
	model.FailAccess: " (check user, password and the account's host part)",
	model.FailFull:   " (raise max_connections, or give the server an extra_port or admin_port)",
	model.FailQuota:  " (raise the account's limit, or close unused connections)",
	model.FailTLS:    " (the server requires TLS: use --ssl-mode=REQUIRED)",
}

const useAnotherPlugin = "use an account with mysql_native_password, ed25519, parsec or caching_sha2_password"

func failureText(kind model.FailureKind, err error) string {
	e, answered := errors.AsType[*mysql.MySQLError](err)
	switch {
	case answered && strings.TrimSpace(model.Printable(e.Message, 300)) == "":
		return fmt.Sprintf("error %d without a text: init_connect may change the character set, and then fail", e.Number)
	case answered:
		return e.Message + serverHints[kind]
	case isUnsafeLogin(err):
		return "the server asks for the password in a form that would reveal it: " + useAnotherPlugin
	case errors.Is(err, mysql.ErrUnknownPlugin):
		return err.Error() + ": " + useAnotherPlugin
	case errors.Is(err, mysql.ErrNoTLS):
		return "the server offers no TLS, but --ssl-mode requires it"
	case errors.Is(err, errAfterLogin):
		return "the login works, but no statement is answered in time: the server may hang, or its init_connect may be slow"
	case isHung(err):
		return "no answer in time, but the port is open: the server may hang, be overloaded, or wait for DNS"
	case kind == model.FailTLS:
		return "TLS: " + strings.TrimPrefix(err.Error(), "tls: ") + " (check --ssl-mode and --ssl-ca)"
	case errors.Is(err, syscall.ENOENT):
		return "no such socket: is the server running?"
	}
	if text, ok := advice[kind]; ok {
		return text
	}
	return err.Error()
}

// Misnamed returns the certificate that was rejected because it is for other hosts, or nil. Nothing else of it is verified.
func Misnamed(err error) *x509.Certificate {
	wrong, _ := errors.AsType[x509.HostnameError](err)
	return wrong.Certificate
}

// plainLoginError is a wrong password, or a login without TLS that needs it: MariaDB has one error for both.
type plainLoginError struct{ error }

func (e plainLoginError) Unwrap() error { return e.error }

// markPlain wraps the error of a login over the network for which TLS was switched off.
func markPlain(cfg *mysql.Config, err error) error {
	const accessDenied = 1045
	if cfg.TLS == nil && cfg.Net == "tcp" && IsServerError(err, accessDenied) {
		return plainLoginError{err}
	}
	return err
}

// tlsReason names the causes that the words of Go and of the server hide, or returns "".
func tlsReason(err error) string {
	if _, plain := errors.AsType[plainLoginError](err); plain {
		_, text, _ := ServerError(err)
		return text + " (TLS is off here, which require_secure_transport and REQUIRE SSL refuse with these words: " +
			"leave out --skip-ssl or ssl-mode DISABLED; else check user, password and the account's host part)"
	}
	wrong, ok := errors.AsType[x509.HostnameError](err)
	if !ok || wrong.Certificate == nil {
		return ""
	}
	hosts := slices.Clone(wrong.Certificate.DNSNames)
	for _, ip := range wrong.Certificate.IPAddresses {
		hosts = append(hosts, ip.String())
	}
	if len(hosts) == 0 {
		return "TLS: the certificate names its host only as the Common Name (CN), which VERIFY_IDENTITY does not accept: " +
			"issue one with a subjectAltName, or use --ssl-mode=VERIFY_CA"
	}
	return "TLS: the certificate is for " + humanize.Some(hosts) + ", not for " + wrong.Host +
		": give each node by the name in its certificate, as arguments or as seeds"
}

// Denied lists the error codes for a missing privilege.
var Denied = []uint16{1044, 1142, 1143, 1227}

// FinishReading sets a reading's time, duration and error message.
func FinishReading(sample *model.Sample, st *Statement, begin time.Time, err error) {
	if err != nil {
		st.Start(sample)
	}
	reading := sample.Slow.Reading(st.Subject)
	reading.At = time.Now()
	reading.Took = reading.At.Sub(begin)
	switch {
	case err == nil:
	case IsServerError(err, Denied...):
		reading.Grant, reading.Error = st.Grant, "the account lacks "+st.Grant
	case IsServerError(err, errNotReady):
		reading.Error = "the node refuses it: not in a Primary Component, or not ready"
	case st.Absent != "" && IsServerError(err, errUnknownTable):
		reading.Error = st.Absent
	default:
		reading.Error = model.Printable(err.Error(), 300)
	}
}

// hungError is a timeout after the port accepted the connection, which points to the server rather than the network.
type hungError struct{ error }

func (e *hungError) Unwrap() error { return e.error }

// markHung wraps such a timeout in a hungError.
func (w *wire) markHung(err error) error {
	if err != nil && w.in != nil && KindOf(err) == model.FailTimeout {
		return &hungError{err}
	}
	return err
}

var errAfterLogin = errors.New("after the login")

// markLoggedIn wraps a timeout of a session's first statements. The server runs init_connect before it reads them.
func markLoggedIn(err error) error {
	if _, answered := errors.AsType[*mysql.MySQLError](err); answered || KindOf(err) != model.FailTimeout {
		return err
	}
	return &hungError{fmt.Errorf("%w: %w", errAfterLogin, err)}
}

func isHung(err error) bool {
	_, mute := errors.AsType[*hungError](err)
	return mute
}
