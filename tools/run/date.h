// Date: the instant at which the clocks of a run start. Plain values.
#pragma once

#include <cstdint>

#include "tools/base/option.h"

namespace gyre {

// Typed in UTC as 2031-05-17 or 2031-05-17T09:30, or as "now".
struct Date {
  int64_t seconds = 0;  // since 1970
};

// Of a run without --date, unless its certificates need another.
Date DefaultDate();

// The next full hour, so that files and certificates that were just made are not from the future. The first result
// holds for the life of the process.
Date DateOfNow();

absl::Status ReadOption(const OptionSpec& spec, const Texts& texts, Date* value);
Json ShowOption(const OptionSpec& spec, const Date& value);

// The --date of `gyre run`. With a final "+", each seed draws its start within a day after the date.
struct CommandDate {
  Date date;
  bool is_earliest = false;
};
absl::Status ReadOption(const OptionSpec& spec, const Texts& texts, CommandDate* value);
Json ShowOption(const OptionSpec& spec, const CommandDate& value);

}  // namespace gyre
