// ASan's options for gyre itself, because tests start gyre with an empty environment. tests/hygiene/sanitize/run has
// the reason.

extern "C" const char* __asan_default_options() { return "allow_user_poisoning=0"; }  // NOLINT: ASan chooses the name
