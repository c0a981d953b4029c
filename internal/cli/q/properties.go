package q

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/mqengine/mqi"
)

// qPropertiesMax is the maximum number of properties that #p can set.
const qPropertiesMax = 1024

const qPropertiesHelp = `i  add an integer: the name and the value follow, each on a line
s  add a string, likewise       d  delete one: the name follows
l  list                         c or D  clear             q  quit
`

// editProperties implements #p. It takes NAME=VALUE, or runs MA01's menu with the next lines as answers.
func (r *qRun) editProperties(ctx context.Context, text string, next func(context.Context) (string, error)) error {
	if name, value, ok := strings.Cut(text, "="); ok {
		return r.setProperty(guessProperty(strings.TrimSpace(name), value))
	}
	if text != "" {
		return cmdutil.Usagef("q: #p %s: write #p NAME=VALUE, or #p alone", text)
	}
	for {
		line, err := next(ctx)
		if err != nil {
			return err
		}
		switch choice := strings.TrimSpace(line); choice {
		case "":
		case "q":
			return nil
		case "c", "D":
			r.properties = nil
		case "l":
			var out bytes.Buffer
			listProperties(&out, r.properties)
			if _, err := r.env.Stderr.Write(out.Bytes()); err != nil {
				return err
			}
		case "i", "s", "d":
			if err := r.askProperty(ctx, choice, next); err != nil {
				return err
			}
		default:
			fmt.Fprintf(r.env.Stderr, "q: %q is not one of the choices\n%s", choice, qPropertiesHelp)
		}
	}
}

// askProperty reads the name and the value of one property.
func (r *qRun) askProperty(ctx context.Context, choice string, next func(context.Context) (string, error)) error {
	name, err := next(ctx)
	if err != nil {
		return err
	}
	if choice == "d" {
		for i := range r.properties {
			if r.properties[i].Name == name {
				r.properties = append(r.properties[:i:i], r.properties[i+1:]...)
				return nil
			}
		}
		return cmdutil.Usagef("q: #p: there is no property %q to delete", name)
	}
	value, err := next(ctx)
	if err != nil {
		return err
	}
	if choice == "s" {
		return r.setProperty(mqi.Property{Name: name, Type: 's', Value: []byte(value)})
	}
	n, err := strconv.ParseInt(strings.TrimSpace(value), 10, 64)
	if err != nil {
		return cmdutil.Usagef("q: #p: the value %q of the property %s is not an integer", value, name)
	}
	return r.setProperty(integerProperty(name, n))
}

// setProperty adds a property, or replaces the property of the same name.
func (r *qRun) setProperty(p mqi.Property) error {
	if p.Name == "" {
		return cmdutil.Usagef("q: #p: a property needs a name")
	}
	for i := range r.properties {
		if r.properties[i].Name == p.Name {
			r.properties[i] = p
			return nil
		}
	}
	if len(r.properties) == qPropertiesMax {
		return cmdutil.Usagef("q: #p: q allows at most %d properties in a message", qPropertiesMax)
	}
	r.properties = append(r.properties[:len(r.properties):len(r.properties)], p)
	return nil
}

// guessProperty infers the type of a value: integer, float, boolean or string. A quoted value is
// always a string.
func guessProperty(name, value string) mqi.Property {
	if n, err := strconv.ParseInt(value, 10, 64); err == nil {
		return integerProperty(name, n)
	}
	if f, err := strconv.ParseFloat(value, 64); err == nil && strings.ContainsAny(value, "0123456789") && !strings.ContainsAny(value, "xX_") {
		return mqi.Property{Name: name, Type: 'f', Value: binary.BigEndian.AppendUint64(nil, math.Float64bits(f))}
	}
	switch {
	case value == "TRUE":
		return mqi.Property{Name: name, Type: 'b', Value: []byte{1}}
	case value == "FALSE":
		return mqi.Property{Name: name, Type: 'b', Value: []byte{0}}
	case len(value) >= 2 && strings.HasPrefix(value, "'") && strings.HasSuffix(value, "'"):
		value = value[1 : len(value)-1]
	}
	return mqi.Property{Name: name, Type: 's', Value: []byte(value)}
}

func integerProperty(name string, n int64) mqi.Property {
	return mqi.Property{Name: name, Type: 'i', Value: binary.BigEndian.AppendUint64(nil, uint64(n))}
}
