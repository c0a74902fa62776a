// Package sockets parses what a host's kernel says about a server's connections to the other members: the output of ss,
// or /proc/net/tcp, which has neither round trips nor counters.
package sockets

import (
	"encoding/hex"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Reading is the connections on the group port at one moment.
type Reading struct {
	// View identifies the membership that the server had reported before. Under another one, the reading is out of date.
	View    View
	Sockets []Socket
	// Outgoing are those that the server has opened to other ports. They are read only while one to an arbitrator,
	// whose port no server tells, may be missing from Sockets.
	Outgoing []Socket
}

// View is wsrep_cluster_conf_id and wsrep_cluster_size.
type View struct{ ID, Size int64 }

// State is a TCP state, as far as it matters here.
type State uint8

// The states. Sockets in TIME-WAIT are left out.
const (
	Closing State = iota
	Established
	Connecting
	listening
)

// Socket is one end of a connection.
type Socket struct {
	State         State
	Local, Remote netip.AddrPort
	Queue         int64 // bytes that the peer has not acknowledged
	Retries       int64 // how often in a row the oldest of them were sent again

	uid        int64 // of its process
	hasProcess bool  // not so before it is accepted, and after it is closed

	// Only ss has the rest.
	RTT, MinRTT     time.Duration
	Silent, Unacked time.Duration // since the peer last sent data, and since it last acknowledged any
	MSS             int64
	Overtaken       int64 // packets that have arrived, although an earlier one has not
	ResentBytes     int64
	Sent, Resent    float64 // packets since the connection began
	Needless        float64 // of Resent: the first copy had arrived too

	RecentSent, RecentLost float64 // see History
}

// most bounds what a host can make us hold.
const most = 512

// Filter returns the arguments of ss for the connections from or to some ports.
func Filter(ports []int) (args []string) {
	for _, port := range ports {
		args = append(args, "or", "sport", "=", ":"+strconv.Itoa(port), "or", "dport", "=", ":"+strconv.Itoa(port))
	}
	return args[min(1, len(args)):]
}

var ssStates = map[string]State{
	"ESTAB": Established, "SYN-SENT": Connecting, "LISTEN": listening,
	"FIN-WAIT-1": Closing, "FIN-WAIT-2": Closing, "LAST-ACK": Closing, "CLOSE-WAIT": Closing, "CLOSING": Closing,
}

// ParseSS reads the output of ss -tinea, for the server on a port. ok is false without its heading: ss is missing
// then, or has failed.
func ParseSS(text string, port int) (all []Socket, ok bool) {
	const columns = 5
	var current *Socket
	for line := range strings.Lines(text) {
		words := strings.Fields(line)
		if len(words) >= columns && line[0] > ' ' {
			ok, current = ok || words[0] == "State", nil
			if state, known := ssStates[words[0]]; known && len(all) < most {
				all = append(all, Socket{
					State: state, Queue: integer(words[2]), Local: endpoint(words[3]), Remote: endpoint(words[4]),
				})
				current = &all[len(all)-1]
			}
		}
		if current != nil {
			current.addFigures(words)
		}
	}
	return ofServer(all, port), ok
}

// ofServer returns the connections of the account that listens on a port, and so not those of a garbd beside it. Only
// root could see their processes.
func ofServer(all []Socket, port int) []Socket {
	servers := map[int64]bool{}
	for _, s := range all {
		if s.State == listening && int(s.Local.Port()) == port {
			servers[s.uid] = true
		}
	}
	return slices.DeleteFunc(all, func(s Socket) bool {
		foreign := s.hasProcess && len(servers) > 0 && !servers[s.uid]
		return s.State == listening || foreign
	})
}

func (s *Socket) addFigures(words []string) {
	for _, word := range words {
		name, value, _ := strings.Cut(word, ":")
		first, second, _ := strings.Cut(value, "/")
		switch name {
		case "uid":
			s.uid = integer(first)
		case "ino":
			s.hasProcess = first != "0"
		case "rtt":
			s.RTT = milliseconds(first)
		case "minrtt":
			s.MinRTT = milliseconds(first)
		case "lastrcv":
			s.Silent = milliseconds(first)
		case "lastack":
			s.Unacked = milliseconds(first)
		case "mss":
			s.MSS = integer(first)
		case "sacked":
			s.Overtaken = integer(first)
		case "bytes_retrans":
			s.ResentBytes = integer(first)
		case "backoff":
			s.Retries = integer(first)
		case "data_segs_out":
			s.Sent = float64(integer(first))
		case "dsack_dups":
			s.Needless = float64(integer(first))
		case "retrans":
			s.Resent = float64(integer(second))
		}
	}
	if !slices.ContainsFunc(words, func(word string) bool { return strings.HasPrefix(word, "unacked:") }) {
		s.Retries = 0 // it backs off because the peer does not read, and nothing was lost
	}
}

func integer(text string) int64 {
	n, _ := strconv.ParseInt(text, 10, 48)
	return max(n, 0)
}

func milliseconds(text string) time.Duration {
	d, _ := time.ParseDuration(text + "ms")
	return max(d, 0)
}

// endpoint reads ADDRESS:PORT. An old ss has no brackets around IPv6, and any may add %DEVICE.
func endpoint(text string) netip.AddrPort {
	at := strings.LastIndexByte(text, ':')
	host, _, _ := strings.Cut(text[:max(at, 0)], "%")
	address, _ := netip.ParseAddr(strings.Trim(host, "[]"))
	port, _ := strconv.ParseUint(text[at+1:], 10, 16)
	return netip.AddrPortFrom(address.Unmap(), uint16(port))
}

var procStates = map[string]State{"01": Established, "02": Connecting, "04": Closing, "09": Closing, "0A": listening}

// ParseProc reads lines of /proc/net/tcp and tcp6. ok is false without a listening socket among them.
func ParseProc(lines []string, port int) (all []Socket, ok bool) {
	const columns, uid, inode = 7, 7, 9
	for _, line := range lines {
		words := strings.Fields(line)
		if len(words) < columns {
			continue
		}
		ok = ok || procStates[words[3]] == listening
		if state, known := procStates[words[3]]; known && len(all) < most {
			queue, _, _ := strings.Cut(words[4], ":")
			s := Socket{State: state, Local: hexEndpoint(words[1]), Remote: hexEndpoint(words[2])}
			s.Queue, _ = strconv.ParseInt(queue, 16, 48)
			s.Retries, _ = strconv.ParseInt(words[6], 16, 48)
			if len(words) > inode {
				s.uid, s.hasProcess = integer(words[uid]), words[inode] != "0"
			}
			all = append(all, s)
		}
	}
	return ofServer(all, port), ok
}

// hexEndpoint reads an address that a little-endian kernel has printed in words of 32 bits.
func hexEndpoint(text string) netip.AddrPort {
	host, service, _ := strings.Cut(text, ":")
	bytes, _ := hex.DecodeString(host)
	for word := range slices.Chunk(bytes, 4) {
		slices.Reverse(word)
	}
	address, _ := netip.AddrFromSlice(bytes)
	port, _ := strconv.ParseUint(service, 16, 16)
	return netip.AddrPortFrom(address.Unmap(), uint16(port))
}
