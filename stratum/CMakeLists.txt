# The parts of Stratum V2 that clients use, too.
shoal_library(shoal_stratum_v2
  SOURCES v2_certificate.c v2_certificate_text.c v2_frame.c v2_key.c v2_message.c v2_noise.c
    v2_url.c
  LINKS shoal_base shoal_pow shoal_coin)

# Stratum V1 and V2 as an engine without I/O.
shoal_library(shoal_stratum
  SOURCES assign.c ban.c channel.c device.c engine.c extranonce.c failover.c feed.c guests.c
    job.c line.c login.c login_fields.c miner_kind.c miner_options.c offer.c option_guess.c
    option_text.c protocol.c rank.c rate.c receive.c report.c restore.c resume.c save.c
    save_fields.c schedule.c session.c slice.c split.c stratum.c submit.c upstream.c
    user_name.c v1.c v2_channel.c v2_detect.c v2_job.c v2_session.c
  LINKS shoal_stratum_v2 shoal_base shoal_pow shoal_coin m)
