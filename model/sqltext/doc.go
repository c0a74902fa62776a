// Package sqltext works on statement text: it hides secrets, masks literals and normalises. Making text safe to print
// belongs in package model. Start with HideSecrets, MaskLiterals and Normalise.
package sqltext
