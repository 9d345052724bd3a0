//! `quorate lab`.

mod cache;
mod source;

use std::collections::HashMap;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::{fs, io};

use hyper::body::Bytes;
use hyper::{Method, StatusCode};

use self::source::Source;
use crate::arguments::Lab;
use crate::error::{Error, Exit};
use crate::http::{self, Pages, Request, Response};
use crate::signals::Signals;

/// The port that reports link to.
const USUAL_PORT: u16 = 4173;
/// The most bytes of files to open, which is more than the Lab accepts.
const MAX_OPENED: u64 = 1 << 30;
/// Opens the user's files once the Lab is ready, unless the address already says what to show.
const OPENER: &str = r#"<script>
  if (!location.hash) document.querySelector("quorum-lab").addEventListener("ql-ready", async ({ target }) => {
    const bar = document.body.appendChild(document.createElement("progress"));
    bar.style = "position: fixed; inset: 0; margin: auto";
    target.style.opacity = 0;
    try {
      const names = await (await fetch("opened")).json();
      const load = async (name, index) => new File([await (await fetch(`opened/${index}`)).blob()], name);
      await target.openFiles(await Promise.all(names.map(load)));
    } finally {
      bar.remove();
      target.style.opacity = "";
    }
  }, { once: true });
</script></body>"#;

/// Everything that the server has, by path. No request can name a file on disk.
type Files = HashMap<String, (&'static str, Bytes)>;

pub(crate) async fn lab(arguments: Lab, installed: Option<PathBuf>, mut signals: Signals) -> Result<Exit, Error> {
    // A wrong file or port is reported before the build.
    let mut files = load_opened(&arguments.files)?;
    let bind = |port| http::bind(SocketAddr::new(arguments.host, port));
    let (listener, port) = match (arguments.port, bind(arguments.port.unwrap_or(USUAL_PORT)).await) {
        (None, Err(_)) => bind(0).await?,
        (_, bound) => bound?,
    };
    let site = tokio::select! {
        site = find_site(arguments.site, arguments.source, installed) => site?,
        number = signals.next() => return Ok(Exit::Signal(number)),
    };
    load_folder(&site, "", &mut files).map_err(Error::io(format!("cannot read {}", site.display())))?;
    if let (false, Some((_, page))) = (arguments.files.is_empty(), files.get_mut("/index.html")) {
        *page = String::from_utf8_lossy(page).replace("</body>", OPENER).into();
    }
    let files = Arc::new(files);
    http::serve(listener, String::new(), Pages::Own, move |request| {
        std::future::ready(respond(&files, &request))
    });
    crate::print(&format!("http://{}/", SocketAddr::new(arguments.host, port)));
    signals.next().await;
    Ok(Exit::Success)
}

async fn find_site(
    given: Option<PathBuf>,
    source: Option<PathBuf>,
    installed: Option<PathBuf>,
) -> Result<PathBuf, Error> {
    if let Some(folder) = given {
        let missing = Error::Invalid(format!("{} does not contain Quorum Lab", folder.display()));
        return is_site(&folder).then_some(folder).ok_or(missing);
    }
    if let Some(root) = source {
        return cache::site(Ok(Source::at(root)?)).await;
    }
    // On macOS, the program's path may be that of a symbolic link.
    let program = std::env::current_exe().and_then(fs::canonicalize).ok();
    let beside = program.and_then(|program| Some(program.parent()?.parent()?.join("share/quorate/lab")));
    match installed.into_iter().chain(beside).find(|folder| is_site(folder)) {
        Some(site) => Ok(site),
        None => cache::site(Source::of_installation()).await,
    }
}

fn is_site(folder: &Path) -> bool {
    folder.join("index.html").is_file() && folder.join("quorum-lab.js").is_file()
}

/// Loads a folder with its subfolders. Symbolic links to folders are not followed, so the recursion ends.
fn load_folder(folder: &Path, prefix: &str, files: &mut Files) -> io::Result<()> {
    for entry in fs::read_dir(folder)? {
        let entry = entry?;
        let path = format!("{prefix}/{}", entry.file_name().display());
        if entry.file_type()?.is_dir() {
            load_folder(&entry.path(), &path, files)?;
            continue;
        }
        let content_type = match path.rsplit('.').next() {
            Some("html") => "text/html; charset=utf-8",
            Some("js") => "text/javascript",
            Some("wasm") => "application/wasm",
            _ => "text/plain; charset=utf-8",
        };
        files.insert(path, (content_type, fs::read(entry.path())?.into()));
    }
    Ok(())
}

fn load_opened(paths: &[PathBuf]) -> Result<Files, Error> {
    let mut files = Files::new();
    let (mut names, mut room) = (Vec::new(), MAX_OPENED);
    for (index, path) in paths.iter().enumerate() {
        let mut bytes = Vec::new();
        let read = fs::File::open(path).and_then(|file| io::copy(&mut io::Read::take(file, room + 1), &mut bytes));
        let size = read.map_err(Error::io(format!("cannot read {}", path.display())))?;
        room = (room.checked_sub(size)).ok_or_else(|| Error::Invalid("the files exceed the limit of 1 GiB".into()))?;
        names.push(path.file_name().unwrap_or_default().to_string_lossy());
        files.insert(format!("/opened/{index}"), ("application/octet-stream", bytes.into()));
    }
    let names = serde_json::to_vec(&names).unwrap_or_default();
    files.insert("/opened".into(), ("application/json", names.into()));
    Ok(files)
}

fn respond(files: &Files, request: &Request) -> Response {
    let path = match request.uri().path() {
        "/" => "/index.html",
        path => path,
    };
    match (request.method(), files.get(path)) {
        (&Method::GET | &Method::HEAD, Some((content_type, bytes))) => {
            http::respond(StatusCode::OK, content_type, bytes.clone())
        }
        (_, Some(_)) => http::error(StatusCode::METHOD_NOT_ALLOWED, "this path takes GET"),
        (_, None) => http::error(StatusCode::NOT_FOUND, "there is no such file"),
    }
}
