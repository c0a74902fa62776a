// Package scene surrounds a real cluster with clients, a balancer and a person who answers questions.
package scene
