// Package balancers tests actions behind HAProxy, ProxySQL and MaxScale, on real servers.
package balancers
