// Package doctor finds out what galeratop can do on a node and what it lacks, and writes the statements and lines that
// close each gap. It only reads. The health of the cluster belongs in diagnosis. Start with Doctor.Examine.
package doctor
