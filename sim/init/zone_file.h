// The file from which a container's name server answers.
#pragma once

namespace gyre {

// Has the format of /etc/hosts. The host generates it at each open, so it follows restarts and address changes.
inline constexpr char kZoneFile[] = "/etc/.gyre-zone";

}  // namespace gyre
