// The mounts of a container: its image's volumes, and the compose file's volumes, secrets and configs. Any thread.
#pragma once

#include <vector>

#include "tools/containers/compose/compose_file.h"
#include "tools/containers/images/image.h"

namespace gyre::compose {

// Sorted by target.
std::vector<Mount> MountsOf(const Service& service, const ImageConfig& image, const ComposeFile& file,
                            const Variables& variables, Remarks* remarks);

}  // namespace gyre::compose
