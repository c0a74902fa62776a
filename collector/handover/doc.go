// Package handover stores what a diagnosis has learnt, for the next process. Start at Store.
package handover
