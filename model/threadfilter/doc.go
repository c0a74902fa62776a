// Package threadfilter implements the thread filter language: words, and conditions such as time>10 and user=shop.
// Threads belong in package threads, and the filter prompt in package ui. Start at Parse; Columns lists what a
// condition can refer to.
package threadfilter
