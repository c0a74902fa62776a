package model

// Mark gives the type of a part of a sentence that is not in galeratop's own words. Package mark makes them.
//
// A list of marks is in the order of the texts. An empty list says that all words are galeratop's; a nil list says
// nothing, so that any word may be a client's.
type Mark struct {
	Kind MarkKind `json:"kind"`
	In   int      `json:"in,omitempty"` // which of the owner's texts; see Finding.Texts
	From int      `json:"from"`         // in bytes of UTF-8
	To   int      `json:"to"`           // exclusive
}

// MarkKind says what a part of a sentence is, and so how privacy mode masks it.
type MarkKind string

// The kinds of marks.
const (
	MarkStatement MarkKind = "statement"
	MarkLabel     MarkKind = "label" // a text that clients can choose: a thread's state, the name of a lock
	MarkUser      MarkKind = "user"
	MarkHost      MarkKind = "host"    // of a client
	MarkMessage   MarkKind = "message" // of a server or a program, which may quote anything
	MarkLogLine   MarkKind = "log"
)

// Texts returns the sentences that Marks refers to: the title, Why, each step of Do and each value of Evidence.
func (f *Finding) Texts() []*string {
	texts := append(make([]*string, 0, 2+len(f.Do)+len(f.Evidence)), &f.Title, &f.Why)
	for i := range f.Do {
		texts = append(texts, &f.Do[i])
	}
	for i := range f.Evidence {
		texts = append(texts, &f.Evidence[i].Value)
	}
	return texts
}
