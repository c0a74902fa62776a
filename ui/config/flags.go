package config

import (
	"strconv"
	"time"
)

// Flags are the options of the command line. A zero value means that the flag was not given.
type Flags struct {
	Args []string // HOST[:PORT]... or the name of one configured cluster

	Host        string
	Port        int
	User        string
	Password    string // used if non-empty or PasswordSet
	PasswordSet bool   // a password was given, perhaps an empty one
	PasswordAsk bool   // -p without a value
	// AfterPassword is the word that follows a -p without a value. It is one of Args, but may be meant as the password.
	AfterPassword string
	Socket        string
	Protocol      string // TCP or SOCKET

	Via string // [USER@]HOST[:PORT] of a bastion
	SSH bool   // reach hosts and servers through ssh; Args are then [USER@]HOST[:PORT] for that

	Kube    string // NAMESPACE/NAME
	Context string // of kubectl

	DefaultsFile      string // read only this option file
	DefaultsExtraFile string // read this one too, before ~/.my.cnf
	NoDefaults        bool   // read no option file; the login path file is still read, as the mysql client does
	GroupSuffix       string
	LoginPath         string

	SSLMode, SSLCA, SSLCert, SSLKey   string
	SSL, SkipSSL, SSLVerifyServerCert bool // as in the mariadb client
	SkipSSLVerifyServerCert           bool

	ConfigFile string // instead of the usual config.toml

	Refresh                                 time.Duration
	Theme                                   string
	NoColor, ASCII, Bell, ReadOnly, Privacy bool
}

// layer returns the flags that were given as options.
func (f *Flags) layer() layer {
	l := layer{}
	put := func(name, value string, given bool) {
		if given {
			l[name] = setting{value: value, where: "--" + name, named: true}
		}
	}
	for name, value := range map[string]string{
		"user": f.User, "socket": f.Socket, "protocol": f.Protocol, "theme": f.Theme,
		"ssl-mode": f.SSLMode, "ssl-ca": f.SSLCA, "ssl-cert": f.SSLCert, "ssl-key": f.SSLKey,
	} {
		put(name, value, value != "")
	}
	for name, given := range map[string]bool{
		"ssl": f.SSL, "ssl-verify-server-cert": f.SSLVerifyServerCert,
		"no-color": f.NoColor, "ascii": f.ASCII, "bell": f.Bell, "read-only": f.ReadOnly, "privacy": f.Privacy,
	} {
		put(name, "1", given)
	}
	put("ssl", "0", f.SkipSSL)
	put("ssl-verify-server-cert", "0", f.SkipSSLVerifyServerCert)
	put("port", strconv.Itoa(f.Port), f.Port != 0)
	put("refresh", f.Refresh.String(), f.Refresh != 0)
	put("password", f.Password, f.PasswordSet || f.Password != "")
	if f.PasswordAsk {
		l["password"] = setting{bare: true, where: "--password"}
	}
	return l
}

// choose returns the cluster and hosts that the command line selects. A single configured cluster is the default,
// unless a flag says where to connect.
func (f *Flags) choose(d *document) (cluster string, hosts []string, err error) {
	if f.Host != "" {
		hosts = append(hosts, f.Host)
	}
	if len(f.Args) == 1 && d.config.Clusters[f.Args[0]] != nil {
		return f.Args[0], hosts, nil
	}
	for _, arg := range f.Args {
		if d.config.Clusters[arg] != nil {
			if arg != f.AfterPassword && f.AfterPassword != "" {
				return "", nil, SpaceAfterPassword("the word after it is taken for a host, but a cluster must be the only argument")
			}
			return "", nil, &Error{Where: arg, What: "is a cluster in " + d.path, Hint: "use it as the only argument"}
		}
	}
	hosts = append(hosts, f.Args...)
	if len(d.names) == 1 && len(hosts) == 0 && f.Socket == "" && f.LoginPath == "" && f.Kube == "" {
		return d.names[0], nil, nil
	}
	return "", hosts, nil
}
