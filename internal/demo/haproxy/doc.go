// Package haproxy answers the commands of HAProxy's runtime socket for a simulated balancer, as version 2.6 does.
package haproxy
