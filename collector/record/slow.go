package record

import "github.com/galeratop/galeratop/model"

// dropUnchanged returns now without the readings that before already has.
func dropUnchanged(now, before model.Slow) model.Slow {
	none := model.Slow{}
	for s := model.Subject(1); s != 0; s <<= 1 {
		if a, b := now.Reading(s), before.Reading(s); a != nil && b != nil && a.At.Equal(b.At) {
			now.CopySubject(s, &none)
		}
	}
	return now
}

// restoreUnchanged fills the readings missing in now from before.
func restoreUnchanged(now, before *model.Slow) {
	if before == nil {
		return
	}
	for s := model.Subject(1); s != 0; s <<= 1 {
		if now.Reading(s) == nil && before.Reading(s) != nil {
			now.CopySubject(s, before)
		}
	}
}
