// Package labtest runs galeratop's commands on a real cluster, with clients, a balancer and a person who answers
// questions. The tests themselves are in the packages below it.
package labtest
