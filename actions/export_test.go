package actions

// RegisteredIDs returns the IDs of the actions of all packages in the test binary.
func RegisteredIDs() []string {
	ids := make([]string, len(actionTable))
	for i, a := range actionTable {
		ids[i] = a.ID
	}
	return ids
}
