#include "tools/common/page.h"

#include <string>

#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "tools/common/markup.h"

namespace quorate::tools {
namespace {

constexpr char kStyle[] = R"(
:root { color-scheme: only light; }
* { box-sizing: border-box; }
body { margin: 0 auto; padding: 24px 40px 60px; max-width: 1280px;
  background: #fff; color: #222;
  font: 15px/1.5 system-ui, -apple-system, "Segoe UI", sans-serif; }
h1 { font-size: 28px; margin: 0 0 4px; }
h2 { font-size: 21px; margin: 44px 0 4px; border-top: 1px solid #ddd;
  padding-top: 20px; }
h3 { font-size: 16px; margin: 20px 0 6px; }
p { margin: 4px 0 10px; max-width: 900px; }
.quiet { color: #666; font-size: 13.5px; }
.verdict { padding: 10px 16px; border-left: 6px solid; margin: 14px 0; }
.good { background: #eaf6ee; border-color: #2e8b57; }
.bad { background: #fdeaea; border-color: #c81e1e; }
.tiles { display: grid; grid-template-columns: repeat(5, 1fr); gap: 12px;
  margin: 16px 0; }
.tile { border: 1px solid #ddd; border-radius: 6px; padding: 10px 14px; }
.tile b { display: block; font-size: 24px; line-height: 1.25; }
.tile span { color: #555; font-size: 13px; }
table { border-collapse: collapse; margin: 8px 0; font-size: 14px; }
th, td { text-align: left; padding: 4px 14px 4px 0;
  border-bottom: 1px solid #e5e5e5; vertical-align: top; }
th { font-weight: 600; }
td.count, th.count { text-align: right; font-variant-numeric: tabular-nums; }
code { font: 12.5px ui-monospace, monospace; overflow-wrap: anywhere; }
.columns { display: grid; grid-template-columns: 5fr 6fr; gap: 0 40px; }
ol, ul { margin: 4px 0; padding-left: 24px; }
details { margin: 8px 0; }
summary { cursor: pointer; text-decoration: underline; }
svg { display: block; max-width: 100%; height: auto; }
svg text { font: 11.5px system-ui, sans-serif; fill: #333; }
svg .head, svg .caption { paint-order: stroke; stroke: #fff;
  stroke-width: 4px; }
svg .head { font-weight: 600; }
svg .name { fill: #555; }
svg .inside { fill: #fff; font-size: 11px; pointer-events: none; }
svg .grid { stroke: #e6e6e6; }
svg .axis { stroke: #777; }
@media (max-width: 800px) {
  body { padding: 16px; }
  .tiles { grid-template-columns: 1fr 1fr; }
  .columns { display: block; }
  table { display: block; overflow-x: auto; font-size: 12.5px; }
  th, td { padding-right: 8px; }
  .wide { overflow-x: auto; }
  .wide svg { min-width: 900px; }
}
)";

}  // namespace

std::string Element(absl::string_view tag, absl::string_view inner) {
  return absl::StrCat("<", tag, ">", inner, "</", tag, ">\n");
}

std::string Tile(const std::string& value, absl::string_view words) {
  return absl::StrCat("<div class=\"tile\"><b>", Escape(value), "</b><span>",
                      Escape(words), "</span></div>\n");
}

std::string Page(absl::string_view title, absl::string_view style,
                 absl::string_view body) {
  return absl::StrCat(
      "<!DOCTYPE html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n"
      "<meta name=\"viewport\" content=\"width=device-width\">\n<title>",
      Escape(title), "</title>\n<style>", kStyle, style,
      "</style>\n</head>\n<body>\n", body, "</body>\n</html>\n");
}

}  // namespace quorate::tools
