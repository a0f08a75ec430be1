// The lines of the status about what became of the miners' work.
#include <string.h>
#include "node/cli/show/parts.h"

static void show_loss(double part, const char *cause, struct show_out *out)
{
    if (part > 0)
        show_line(out, "", "%s %s", show_part(part).value, cause);
}

static void show_coin(struct json_value efficiency, const char *coin, struct show_out *out)
{
    if (!json_is_present(json_get(efficiency, "useful_part")))
        return;
    show_line(out, coin[0] == '\0' ? "efficiency" : "", "%s%s%s of the last day's work was useful",
              coin, coin[0] == '\0' ? "" : ": ", show_get_part(efficiency, "useful_part").value);
    show_loss(show_get_double(efficiency, "rejected_part"), "was rejected here", out);
    show_loss(show_get_double(efficiency, "upstream_part"), "was lost at a fall-back pool", out);
    show_loss(show_get_double(efficiency, "late_part"), "was done on old blocks", out);
}

static void show_credit(struct json_value credit, struct show_out *out)
{
    bool has_samples = json_is_present(json_get(credit, "credited_part"));
    if (has_samples)
        show_line(out, "credit", "%s of recent work is credited, by %s",
                  show_get_part(credit, "credited_part").value,
                  show_get_count(credit, "samples", "sample").value);
    if (json_is_present(json_get(credit, "strike_lost_part")))
        show_line(out, has_samples ? "" : "credit", "%s was not credited before the last warning",
                  show_get_part(credit, "strike_lost_part").value);
}

void show_efficiency(struct json_value status, struct show_out *out)
{
    struct json_value own = json_get(status, "efficiency"),
                      aux = json_get(status, "aux_efficiency");
    show_coin(own, "", out);
    if (strcmp(show_get_text(own, "note").value, show_get_text(aux, "note").value) != 0)
        show_text_of(out, "", SHOW_PLAIN, own, "note");
    show_coin(aux, out->aux_name, out);
    show_text_of(out, "", SHOW_PLAIN, aux, "note");
    show_credit(json_get(status, "credit"), out);
}
