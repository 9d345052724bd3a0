//! A world gets a stand-in for each password. Its guests cannot tell, and its script replays.

use quorate::revision::gateway::grpc::Frame;
use quorate_simulator::{GuestOutput, SECOND, System, World};

const PASSWORD: &str = "open-sesame";
/// The SHA-256 of `abc`.
const DIGEST: &str = "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad";

/// Writes the bytes in pieces of `size`, and returns the answer.
fn exchange(world: &mut World, link: u64, bytes: &[u8], size: usize) -> String {
    bytes.chunks(size).for_each(|piece| world.write(link, piece).unwrap());
    world.serve_guests(SECOND / 10, SECOND);
    let data = std::iter::from_fn(|| world.poll_guests()).flat_map(|output| match output {
        GuestOutput::Data(_, bytes) => bytes,
        _ => Vec::new(),
    });
    String::from_utf8_lossy(&Vec::from_iter(data)).into()
}

fn assert_replays_without_secrets(world: &World) {
    let script = world.to_script();
    // Pieces of a password would be in the script's lines one by one.
    let written = String::from_iter(script.lines().filter_map(|line| line.rsplit(' ').next()));
    for text in [
        &script,
        &written,
        &world.guest_report(),
        &format!("{:?}", world.events()),
    ] {
        assert!(!text.contains(PASSWORD) && !text.contains(DIGEST), "{text}");
    }
    let report = World::from_script(&script).unwrap().run();
    assert!(report.is_ok(), "{report}");
}

#[test]
fn redis_logins_and_users_work_as_with_the_real_passwords() {
    for size in [1, 7, 1_000] {
        let mut world = World::from_script(&System::Sentinel.script()).unwrap();
        world.act(&format!("guest 0 set password {PASSWORD}")).unwrap();
        world
            .act(&format!("guest 0 set sentinel-password {PASSWORD}-0"))
            .unwrap();
        world
            .act(&format!("guest 0 set user app%20on%20>{PASSWORD}-1%20+@all"))
            .unwrap();
        world
            .act(&format!("command 2 config set requirepass {PASSWORD}-2"))
            .unwrap();
        let links = ["1", "2", "4"].map(|machine| world.connect(machine).unwrap());
        for (link, request, answer) in [
            (0, "AUTH P-wrong", "-WRONGPASS"),
            (0, "AUTH stand-in-password-1", "-WRONGPASS"),
            (0, "HELLO 3 AUTH app P-1", "proto"),
            (0, "*2\r\n$4\r\nauth\r\n$11\r\nP", "+OK"),
            (0, "ACL SETUSER bob on >P-3 #D +@all", "+OK"),
            (0, "ACL LIST", "#D"),
            (0, "AUTH bob abc", "+OK"),
            (0, "ACL SETUSER bob <P-3", "+OK"),
            (0, "ACL SETUSER bob <P-3", "'<P-3'"),
            (0, "AUTH bob P-3", "-WRONGPASS"),
            (0, "CONFIG SET requirepass \"P 4\"", "+OK"),
            (0, "MULTI\r\nCONFIG GET requirepass\r\nEXEC", "$13\r\nP 4\r\n"),
            (0, "MIGRATE host 1 key 0 5 AUTH2 app P-5", ""),
            (0, "HELLO 3 AUTH P-8", "Syntax error"),
            (0, "ACL SETUSER bob \"on >P-9\"", "-ERR"),
            (0, "AUTH \"P", "unbalanced quotes"),
            (0, "AUTH P", ""),
            (1, "AUTH P-2", "+OK"),
            (2, "AUTH P-0", "+OK"),
            (2, "SENTINEL SET m1 auth-pass P-6", "+OK"),
            (2, "SENTINEL CONFIG SET sentinel-pass P-7", "+OK"),
        ] {
            let fill = |text: &str| {
                let forms = [" P", ">P", "<P", "\"P", "\nP"].iter();
                let text = forms.fold(text.to_owned(), |text, form| {
                    text.replace(form, &form.replace('P', PASSWORD))
                });
                text.replace("#D", &format!("#{DIGEST}"))
            };
            let found = exchange(&mut world, links[link], (fill(request) + "\r\n").as_bytes(), size);
            assert!(found.contains(&fill(answer)), "{request}: {found}");
        }
        assert_replays_without_secrets(&world);
        assert_eq!(
            world.hide_passwords(format!("redis://:{PASSWORD}%204@host")),
            "redis://:stand-in-password-9@host"
        );
    }
}

#[test]
fn a_text_s_passwords_are_replaced_once() {
    let mut world = World::from_script(&System::Sentinel.script()).unwrap();
    world.act("guest 0 set password password").unwrap();
    world.act("guest 0 set sentinel-password a").unwrap();
    assert_eq!(world.hide_passwords("a password"), "a stand-in-password-1");
    assert_eq!(world.hide_passwords("a"), "stand-in-password-2");
}

#[test]
fn a_script_s_own_password_lets_a_guest_log_in() {
    let mut world = World::from_script("sentinel\nguest 0 set password given").unwrap();
    assert!(world.run().is_ok());
    let link = world.connect("1").unwrap();
    assert!(exchange(&mut world, link, b"AUTH other\r\nAUTH given\r\n", 99).ends_with(".\r\n+OK\r\n"));
}

#[test]
fn etcd_users_work_as_with_the_real_passwords() {
    for size in [1, 7, 1_000] {
        let mut world = World::from_script(&System::Etcd.script()).unwrap();
        world.run_for(5 * SECOND);
        let link = world.connect("1").unwrap();
        for (path, body, status) in [
            ("user/add", r#"{"name":"root","password":"PASSWORD"}"#, "200"),
            ("role/add", r#"{"name":"root"}"#, "200"),
            ("user/grant", r#"{"user":"root","role":"root"}"#, "200"),
            (
                "user/changepw",
                r#"{"password":"PASSWORD\u0021", "name":"root"}"#,
                "200",
            ),
            ("enable", "", "200"),
            ("authenticate", r#"{"name":"root","password":"PASSWORD"}"#, "400"),
            ("authenticate", r#"{"name":"root","password":"PASSWORD!""#, "400"),
            ("authenticate", r#"{"name":"root","password":"PASSWORD!"}"#, "200"),
        ] {
            let body = body.replace("PASSWORD", PASSWORD);
            let head = format!("POST /v3/auth/{path} HTTP/1.1\r\nAuthorization: Basic {PASSWORD}\r\n");
            let request = format!("{head}Content-Length: {}\r\n\r\n{body}", body.len());
            let found = exchange(&mut world, link, request.as_bytes(), size);
            assert!(found.starts_with(&format!("HTTP/1.1 {status}")), "{path}: {found}");
        }
        for (last, is_accepted) in [('!', true), ('?', false)] {
            let mut call = Vec::new();
            Frame::Head("/etcdserverpb.Auth/Authenticate").encode(&mut call);
            let message = format!("\0\0\0\0\x14\x0a\x04root\x12\x0c{PASSWORD}{last}");
            message
                .as_bytes()
                .chunks(size)
                .for_each(|piece| Frame::Data(piece).encode(&mut call));
            let link = world.connect("1").unwrap();
            assert_eq!(exchange(&mut world, link, &call, size).contains("token."), is_accepted);
        }
        let link = world.connect("1").unwrap();
        let login = format!("*2\r\n$4\r\nAUTH\r\n$11\r\n{PASSWORD}\r\n");
        assert!(exchange(&mut world, link, login.as_bytes(), size).starts_with("HTTP/1.1 400"));
        assert_replays_without_secrets(&world);
    }
}
