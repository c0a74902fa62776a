// Package trial tries on this host what a server looks at only when it really starts: the provider's options, and the
// files, directories and programs that its options name. It leaves the node's own files and the group alone.
package trial
