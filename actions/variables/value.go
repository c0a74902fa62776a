package variables

import (
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/settings"
)

// maxValueLen limits the length of a value, in bytes.
const maxValueLen = 4096

var (
	numeralForm = regexp.MustCompile(`^-?[0-9]{1,20}(\.[0-9]{1,20})?$`)
	sizeForm    = regexp.MustCompile(`^([0-9]{1,12})([kmgtKMGT])$`)
)

var errValueForm = errors.New("a value may contain only printable characters and no backslash")

// wellFormed rejects input that could be parsed as more than a value.
func wellFormed(name, value string) error {
	switch {
	case len(value) > maxValueLen:
		return fmt.Errorf("the value is longer than %d bytes", maxValueLen)
	case !utf8.ValidString(value) || model.Printable(value, maxValueLen) != value || strings.ContainsRune(value, '\\'):
		return errValueForm
	case strings.Contains(name, ".") && strings.ContainsAny(value, ";=\"'"):
		return errors.New("the value of a provider option may not contain ; or = or quotes: that would set another option")
	}
	return nil
}

// normalize converts a value to the type of the current one, now: sizes to bytes, booleans to ON or OFF.
func normalize(name, value, now string) (string, error) {
	value = strings.TrimSpace(value)
	if err := wellFormed(name, value); err != nil {
		return "", err
	}
	if strings.Contains(name, ".") {
		return value, checkOptionType(name, value, now)
	}
	switch _, isSwitch := model.ParseBool(now); {
	case numeralForm.MatchString(now) && !isIdentifier(name):
		if parts := sizeForm.FindStringSubmatch(value); parts != nil {
			return inBytes(parts[1], parts[2])
		}
		if !numeralForm.MatchString(value) {
			return "", fmt.Errorf("%s is a number, now %s; %q is not", name, now, model.Printable(value, 60))
		}
	case isSwitch:
		if on, ok := model.ParseBool(value); ok {
			return map[bool]string{true: "ON", false: "OFF"}[on], nil
		}
	}
	return value, nil
}

// isIdentifier reports whether a setting is a string even if it has only digits.
func isIdentifier(name string) bool {
	class, _ := settings.ClassOf(name)
	return class == settings.ConfigUnique && name != "auto_increment_offset"
}

// inBytes converts a size to bytes, because SET does not accept unit suffixes.
func inBytes(digits, unit string) (string, error) {
	size := settings.ParseSize(digits + unit)
	if !size.Known {
		return "", fmt.Errorf("%s%s is too large", digits, unit)
	}
	return strconv.FormatInt(size.V, 10), nil
}

// checkOptionType rejects a provider option value whose type differs from the current one's.
func checkOptionType(name, value, now string) error {
	_, wasPeriod := settings.ParsePeriod(now)
	wasPeriod = wasPeriod || settings.IsDurationOption(name) // a plain number of seconds with the provider plugin
	_, isPeriod := settings.ParsePeriod(value)
	_, wasSwitch := model.ParseBool(now)
	_, isSwitch := model.ParseBool(value)
	number := numeralForm.MatchString(value) || sizeForm.MatchString(value)
	switch {
	case value == "":
		return fmt.Errorf("no value was given for %s", name)
	case wasPeriod && !isPeriod && !number:
		return fmt.Errorf("%s is a duration like PT5S, now %s; %q is not", name, now, model.Printable(value, 60))
	case wasSwitch && !numeralForm.MatchString(now) && !isSwitch:
		return fmt.Errorf("%s is a switch, now %s; %q is neither yes nor no", name, now, model.Printable(value, 60))
	case !wasPeriod && numeralForm.MatchString(now) && !number && !isSwitch:
		return fmt.Errorf("%s is a number, now %s; %q is not", name, now, model.Printable(value, 60))
	}
	return nil
}

// literal formats a value for SET: numbers and booleans bare, the rest quoted. The current value, now, gives the type.
func literal(name, value, now string) string {
	_, isSwitch := model.ParseBool(now)
	if numeralForm.MatchString(value) && numeralForm.MatchString(now) && !isIdentifier(name) || isSwitch && (value == "ON" || value == "OFF") {
		return value
	}
	return quote.Literal(value)
}

// assignment returns the statement that changes a setting from now to value.
func assignment(n *model.Node, name, value, now string) string {
	server := serverName(n, name)
	if strings.Contains(name, ".") && server == "wsrep_provider_options" {
		return "SET GLOBAL wsrep_provider_options = " + quote.Literal(name+"="+value)
	}
	if server != name {
		return "SET GLOBAL " + server + " = " + pluginLiteral(value)
	}
	return "SET GLOBAL " + server + " = " + literal(name, value, now)
}

// pluginLiteral formats an option value for the provider plugin's variables: seconds, bytes, ON or OFF.
func pluginLiteral(value string) string {
	if numeralForm.MatchString(value) {
		return value
	}
	if on, ok := model.ParseBool(value); ok {
		return map[bool]string{true: "ON", false: "OFF"}[on]
	}
	if d, ok := settings.ParsePeriod(value); ok {
		return strconv.FormatFloat(d.Seconds(), 'f', -1, 64)
	}
	if parts := sizeForm.FindStringSubmatch(value); parts != nil {
		if bytes, err := inBytes(parts[1], parts[2]); err == nil {
			return bytes
		}
	}
	return quote.Literal(value)
}
