// Package labtest surrounds a real cluster with clients, a balancer and a person who answers questions.
package labtest
