// The release that all programs of this source belong to: as --version, the
// logs, the metrics and `quorate status` tell it. What members exchange and
// what disks hold have versions of their own, which stand with each format.

#ifndef QUORATE_COORD_BASE_VERSION_H_
#define QUORATE_COORD_BASE_VERSION_H_

namespace quorate {

inline constexpr char kVersion[] = "0.27.0";

}  // namespace quorate

#endif  // QUORATE_COORD_BASE_VERSION_H_
