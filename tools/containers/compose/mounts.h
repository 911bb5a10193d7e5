// Mounts of a container: volumes of its image, and those, secrets and configs of the file. Any thread.
#pragma once

#include <vector>

#include "tools/containers/compose/compose_file.h"
#include "tools/containers/images/image.h"

namespace gyre::compose {

// Sorted by target.
std::vector<Mount> MountsOf(const Service& service, const ImageConfig& image, const ComposeFile& file,
                            const Variables& variables, Remarks* remarks);

}  // namespace gyre::compose
