// Package diagnosis runs the rules on each snapshot and produces findings, the headline, acknowledgements and events.
// The rules themselves are in its subpackages, by subject. Start with Diagnosis.Next, then Rules.
package diagnosis
