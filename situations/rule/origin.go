package rule

// Origin says who has asked for an action. Intents store these numbers.
type Origin int

const (
	// ByHand is a person's request. Its move runs alone, is limited in rate and size on IBM MQ, and asks no peer.
	// An intent that was stored without an origin has the same limits.
	ByHand Origin = 0
	// BuiltInRule is an availability rule. It repeats a failed action until the outage ends.
	BuiltInRule Origin = 2
	// CustomRule is a rule with a formula. It starts a program or a channel once, unless it asks for more.
	CustomRule Origin = 3
)

// IsAvailability reports whether s is the situation NAME.idle of an availability rule. That built-in rule tests
// whether an instance is served, and evaluates no formula.
func (s *Situation) IsAvailability() bool { return s.Availability != "" }

// Origin returns the origin of the situation's actions.
func (s *Situation) Origin() Origin {
	if s.IsAvailability() {
		return BuiltInRule
	}
	return CustomRule
}
